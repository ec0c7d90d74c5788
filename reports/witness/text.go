package witness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// Claim states what the witness proves.
func Claim(w *result.Witness) string {
	key := "key " + strconv.Quote(w.Key)
	switch {
	case w.Kind == result.WitnessLost:
		return "an acknowledged write to " + key + " is lost"
	case w.Kind == result.WitnessPipeline:
		return fmt.Sprintf("each of these %d pipelined commands must precede the next, and the last the first", len(w.Ops))
	case len(w.Ops) == 1:
		return "no write to " + key + " explains this reply"
	}
	return fmt.Sprintf("no order of these %d operations on %s explains their replies", len(w.Ops), key)
}

// Lines returns one line per operation, with its times, its node, its value and the faults at that time.
func Lines(w *result.Witness) (lines []string) {
	for i, op := range w.Ops {
		var during, after []string
		for _, f := range w.Faults {
			if i > 0 && w.Kind == result.WitnessPipeline {
				break // the commands share one interval
			}
			if f.FromUs <= op.DoneUs && op.SentUs <= f.ToUs {
				during = append(during, Fault(f))
			} else if i > 0 && f.FromUs > w.Ops[i-1].DoneUs && f.ToUs < op.SentUs {
				after = append(after, Fault(f))
			}
		}

		line := Interval(op.SentUs, op.DoneUs) + "  " + Op(w, op)
		if len(after) > 0 {
			line += ", after " + format.Listed(format.Distinct(after...))
		}
		if len(during) > 0 {
			line += ", during " + format.Listed(format.Distinct(during...))
		}
		if w.Kind == result.WitnessPipeline {
			line += "; " + precedence(op, w.Ops[(i+1)%len(w.Ops)])
		}

		lines = append(lines, line)
	}

	return lines
}

// precedence states why a pipelined command must take effect before the next one.
func precedence(op, next result.WitnessOp) string {
	switch {
	case op.Kind == "set" && next.Kind == "get" && op.Value == next.Value:
		return fmt.Sprintf("command #%d read it", next.Seq)
	case op.Connection == next.Connection && op.Seq < next.Seq:
		return fmt.Sprintf("it was sent before command #%d", next.Seq)
	}
	return fmt.Sprintf("it missed the write of #%d", next.Seq)
}

// Interval formats two times with the resolution of the history, because their order is the evidence.
func Interval(fromUs, toUs int64) string {
	return fmt.Sprintf("%.6f–%.6f s", float64(fromUs)/1e6, float64(toUs)/1e6)
}

// Fault names a fault and its nodes.
func Fault(f result.WitnessFault) string {
	nodes := format.DistinctOf(f.Nodes, func(id uint64) string { return strconv.FormatUint(id, 10) })
	if len(nodes) > 1 {
		return f.Kind + " of nodes " + strings.Join(nodes, ", ")
	}
	return f.Kind + " of node " + strings.Join(nodes, "")
}

// Op describes an operation and its reply.
func Op(w *result.Witness, op result.WitnessOp) string {
	if w.Kind == result.WitnessPipeline {
		return fmt.Sprintf("connection %d, command #%d, key %q: %s", op.Connection, op.Seq, op.Key, reply(w, op))
	}
	return reply(w, op)
}

func reply(w *result.Witness, op result.WitnessOp) string {
	node := "the server"
	value := name(w, op.Value)
	if op.Node > 0 {
		node = fmt.Sprint("node ", op.Node)
	}

	request := "write of " + value
	switch op.Kind {
	case "get":
		return node + " read " + value
	case "final":
		return node + " read " + value + " at the end"
	case "cas-refused":
		return node + " refused CAS: not " + name(w, op.Old)
	case "cas":
		request = "CAS " + name(w, op.Old) + " → " + value
	case "incr":
		request = "INCR"
		if op.Outcome == "ok" {
			request += " to " + value
		}
	}

	switch op.Outcome {
	case "ok":
		return node + " acknowledged " + request
	case "unknown":
		return node + " did not confirm " + request
	}
	return node + " rejected " + request
}

// name formats a value. The ID of a value ends with the number of its write, which is easier to compare.
func name(w *result.Witness, value string) string {
	const idBytes, runBytes = 16, 6
	seq, err := strconv.ParseUint(value[min(runBytes, len(value)):], 16, 64)
	switch {
	case value == "":
		return "no value"
	case err == nil && len(value) == idBytes && !slices.ContainsFunc(w.Ops, func(op result.WitnessOp) bool {
		return op.Kind == "incr" || (op.Value != value && strings.HasSuffix(op.Value, value[runBytes:]))
	}):
		return fmt.Sprint("#", seq)
	case strings.Trim(value, "0123456789") == "":
		return value
	}
	return strconv.Quote(value)
}
