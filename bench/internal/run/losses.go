package run

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
)

// lossesNamed is the maximum number of lost writes to list for an external system. Some systems lose many by design.
const lossesNamed = 3

// injected returns the fault injections in chronological order. Each Note is set to the name of the fault's phase.
func injected(actions []Action) (faults []Action) {
	phase := ""
	for _, a := range actions {
		switch a.Kind {
		case result.EventPhase:
			phase = a.Note
		case result.EventKill, result.EventOrderStop, result.EventPause, result.EventOrderTransfer, result.EventBreakDisk,
			result.EventCutLinks:
			faults = append(faults, Action{At: a.At, Note: phase})
		}
	}
	return faults
}

// lossesText groups the lost writes by the fault that followed them, and reports how long before that fault they were
// sent. Writes lost for lack of replication closely precede the fault, while writes lost for lack of fsync can be much
// older. It returns "" if there were no faults.
func lossesText(sent []time.Duration, actions []Action) string {
	type loss struct {
		next    string
		n       int
		longest time.Duration
	}
	var all []loss
	faults := injected(actions)
	for _, at := range sent {
		i := slices.IndexFunc(faults, func(f Action) bool { return f.At >= at })
		next, before := "the end of the run", time.Duration(0)
		if i >= 0 {
			next, before = faults[i].Note, faults[i].At-at
		}
		k := slices.IndexFunc(all, func(l loss) bool { return l.next == next })
		if k < 0 {
			k, all = len(all), append(all, loss{next: next})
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
		text := fmt.Sprintf("%d before %s", l.n, l.next)
		if l.longest > 0 {
			text += fmt.Sprintf(" (by up to %v)", l.longest.Round(time.Millisecond/10))
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}

// named returns the lost writes that are listed as examples in the result.
func (r *Run) named(examples []string) []string {
	if scenario.Foreign(r.Scenario) {
		return examples[:min(len(examples), lossesNamed)]
	}
	return examples
}
