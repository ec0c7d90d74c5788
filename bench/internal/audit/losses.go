package audit

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// lossesNamed is the maximum number of lost writes to list for an external system. Some systems lose many by design.
const lossesNamed = 3

// Injected returns the fault injections in chronological order. Each Note is set to the name of the fault's phase.
func Injected(actions []observe.Action) (faults []observe.Action) {
	phase := ""
	for _, a := range actions {
		switch a.Kind {
		case result.EventPhase:
			phase = a.Note
		case result.EventKill, result.EventOrderStop, result.EventPause, result.EventOrderTransfer, result.EventBreakDisk,
			result.EventCutLinks:
			faults = append(faults, observe.Action{At: a.At, Kind: a.Kind, Node: a.Node, Note: phase})
		}
	}
	return faults
}

// lossesText groups the lost writes by the fault in effect, if any, and the next fault: either can be the cause. It
// reports how long before the next fault they were sent. Writes lost for lack of replication closely precede it, while
// writes lost for lack of fsync can be much older. It returns "" if there were no faults.
func lossesText(sent []time.Duration, actions []observe.Action) string {
	type loss struct {
		when    string
		n       int
		longest time.Duration
	}

	var all []loss
	faults := Injected(actions)
	ends := make([]time.Duration, len(faults))
	for i, f := range faults {
		ends[i] = endOf(f, actions, math.MaxInt64)
	}

	for _, at := range sent {
		i := slices.IndexFunc(faults, func(f observe.Action) bool { return f.At >= at })
		when := "before the end of the run"
		before := time.Duration(0)
		if i >= 0 {
			when = "before " + faults[i].Note
			before = faults[i].At - at
		}

		for k, f := range faults {
			if f.At < at && at < ends[k] {
				when = "during " + f.Note + " and " + when
				break
			}
		}

		k := slices.IndexFunc(all, func(l loss) bool { return l.when == when })
		if k < 0 {
			k = len(all)
			all = append(all, loss{when: when})
		}

		all[k].n++
		all[k].longest = max(all[k].longest, before)
	}

	if len(faults) == 0 || len(all) == 0 {
		return ""
	}

	slices.SortFunc(all, func(a, b loss) int { return b.n - a.n })
	var parts []string
	for _, l := range all {
		text := fmt.Sprintf("%d %s", l.n, l.when)
		if l.longest > 0 {
			text += fmt.Sprintf(" (by up to %v)", l.longest.Round(time.Millisecond/10))
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}

// faultsBetweenMax is the number of faults between two operations that a witness names.
const faultsBetweenMax = 3

// healing returns the kind of action that ends a fault's action, or "" if the action is not a lasting fault.
func healing(kind string) string {
	return map[string]string{
		result.EventKill:      result.EventRestart,
		result.EventOrderStop: result.EventRestart,
		result.EventPause:     result.EventResume,
		result.EventBreakDisk: result.EventHealDisk,
		result.EventCutLinks:  result.EventHealLinks,
		result.EventSlow:      result.EventEndSlow,
	}[kind]
}

// endOf returns when a fault was healed, or unhealed if it never was. A leadership transfer ends at once.
func endOf(f observe.Action, actions []observe.Action, unhealed time.Duration) time.Duration {
	heal := healing(f.Kind)
	if heal == "" {
		return f.At
	}
	for _, a := range actions {
		if a.At >= f.At && a.Kind == heal && a.Node == f.Node {
			return a.At
		}
	}
	return unhealed
}

// faultIntervals pairs each injection with its healing. A fault that was not healed lasts until endUs.
func (c inspection) faultIntervals(endUs int64) (all []result.WitnessFault) {
	actions := slices.Clone(c.Actions)
	slices.SortStableFunc(actions, func(a, b observe.Action) int { return cmp.Compare(a.At, b.At) })
	for i, a := range actions {
		if healing(a.Kind) == "" && a.Kind != result.EventOrderTransfer {
			continue
		}
		at := (a.At - c.Began).Microseconds()
		end := endOf(a, actions[i:], max(a.At, c.Began+time.Duration(endUs)*time.Microsecond))
		f := result.WitnessFault{Kind: a.Kind, Nodes: []uint64{a.Node}, FromUs: at, ToUs: (end - c.Began).Microseconds()}
		if slices.Contains(faultkind.Names(), a.Note) {
			f.Kind = a.Note
		}
		if last := len(all) - 1; last >= 0 && all[last].FromUs == at && all[last].Kind == f.Kind {
			all[last].Nodes = append(all[last].Nodes, a.Node)
		} else {
			all = append(all, f)
		}
	}

	return all
}

// locate makes the times of a witness, which may be nil, count from the start of the run, and adds the faults.
func (c inspection) locate(w *result.Witness) *result.Witness {
	if w == nil {
		return nil
	}

	w.Run = c.options.Run
	for i := range w.Ops {
		w.Ops[i].SentUs -= c.Began.Microseconds()
		w.Ops[i].DoneUs -= c.Began.Microseconds()
	}

	end := slices.MaxFunc(w.Ops, func(a, b result.WitnessOp) int { return cmp.Compare(a.DoneUs, b.DoneUs) }).DoneUs
	between := make([]int, len(w.Ops)+1)
	for _, f := range c.faultIntervals(end) {
		next := slices.IndexFunc(w.Ops, func(op result.WitnessOp) bool { return op.SentUs > f.ToUs })
		during := slices.ContainsFunc(w.Ops, func(op result.WitnessOp) bool {
			return f.FromUs <= op.DoneUs && op.SentUs <= f.ToUs
		})
		between[next+1]++
		if during || (next > 0 && between[next+1] <= faultsBetweenMax) {
			w.Faults = append(w.Faults, f)
		}
	}

	return w
}

// named returns the lost writes that are listed as examples in the result.
func (c *Checker) named(examples []string) []string {
	if scenario.Foreign(c.options.Scenario) {
		return examples[:min(len(examples), lossesNamed)]
	}
	return examples
}
