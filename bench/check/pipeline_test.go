package check

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

// pipelinedRound builds one round: a batch of pipelined commands on several connections. It parses commands of the form
// "KIND KEY VALUE [OUTCOME]", where the value "-" means a missing key. A "|" starts the next connection.
func pipelinedRound(round uint32, text string) (ops []Op) {
	for connection, commands := range strings.Split(text, "|") {
		for command := range strings.SplitSeq(commands, ",") {
			words := append(strings.Fields(command), "ok")
			ops = append(ops, Op{
				Round:      round,
				Connection: uint32(connection + 1),
				Seq:        uint64(len(ops)),
				Key:        words[1],
				Kind:       map[string]loadgen.OpKind{"set": loadgen.Set, "incr": loadgen.Incr}[words[0]],
				Value:      strings.Trim(words[2], "-"),
				Outcome:    map[string]loadgen.Outcome{"failed": loadgen.Failed, "unknown": loadgen.Unknown}[words[3]],
			})
		}
	}
	return ops
}

// crossedReads violates pipeline order. Each connection first reads and then writes, yet each read returns the value
// that the other connection writes afterwards.
const crossedReads = "set x 1, get a 4, set b 2 | set y 3, get b 2, set a 4"

func TestPipelineOrderFindsShortestCounterexample(t *testing.T) {
	for text, want := range map[string][]uint64{
		crossedReads:                                   {1, 2, 4, 5},
		"get a 1, set a 1":                             {0, 1},
		"get a 1, set a 1 unknown":                     {0, 1},
		"set a 1, set b 2, get a -":                    {0, 2},
		"set a 1, set a 2, get a 1":                    {1, 2},
		"set a 1, set b 2 | get b 2, get a -":          {0, 1, 2, 3},
		"set a 1, set b 2 unknown | get b 2, get a -":  {0, 1, 2, 3},
		"set a 1, get b - | set b 2, get a -":          {0, 1, 2, 3},
		"set a 1, set a 2 | get a 2, get a 1":          {1, 2, 3},
		"set a 1 failed | get a 1":                     {1},
		"set a 1, get a 1, set a 2 | get a -, get a 2": nil,
		"set a 1 failed, get a -, set b 2 | get b 2":   nil,
		"set a 1, get a - failed":                      nil,
		"set a 1 unknown, get a -, get a 1":            nil,
		"set a 1 unknown, set a 2, get a 2, get a 1":   nil,
		"set a 1 unknown, set b 2 | get b 2, get a -":  nil,
		"set a 1, set a 2 unknown, get a 1 | get a 2":  nil,
	} {
		h := &History{Ops: pipelinedRound(1, text)}
		slices.Reverse(h.Ops) // only Seq defines the order
		r := PipelineOrder(h)
		var got []uint64
		if r.Witness != nil {
			for _, op := range r.Witness.Ops {
				got = append(got, op.Seq)
			}
		}
		if !slices.Equal(got, want) || (r.Verdict == VerdictOK) != (want == nil) {
			t.Errorf("%s: got verdict %s with counterexample operations %v, want operations %v", text, r.Verdict, got, want)
		}
	}
}

// PipelineOrder does not support rounds with repeated values, with INCR, or with more than roundOpsMax operations.
func TestPipelineOrderReturnsUnknownForUnsupportedRounds(t *testing.T) {
	for _, text := range []string{
		"set a 1 | set a 2", "set a 1, get a 1, set a 1", "incr a 1", "get a -" + strings.Repeat(", get a -", roundOpsMax),
	} {
		if got := PipelineOrder(&History{Ops: pipelinedRound(1, text)}); got.Verdict != VerdictUnknown {
			t.Errorf("%s: got verdict %s, want unknown", text, got.Verdict)
		}
	}
}

func TestPipelinedHistoryIsReadInWholeRounds(t *testing.T) {
	const rounds = 20
	h := &History{}
	path := filepath.Join(t.TempDir(), "history.csv.gz")
	for round := range uint32(rounds) {
		h.Ops = append(h.Ops, pipelinedRound(round+1, crossedReads)...)
	}
	if err := h.WriteFile(path); err != nil {
		t.Fatal(err)
	}

	violations := 0
	err := EachPart(path, ReadLimits{OpsMax: 7}, func(part *History) error { // OpsMax fits one round per part
		if part.Pipelined() && PipelineOrder(part).Verdict == VerdictViolation {
			violations++
		}
		return nil
	})
	if err != nil || violations != rounds {
		t.Errorf("got %d parts with a violation and error %v, want %d parts and no error", violations, err, rounds)
	}
}
