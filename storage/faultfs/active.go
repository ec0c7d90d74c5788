package faultfs

import (
	"io/fs"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/sleep"
	"github.com/raftmark/raftmark/storage/hookfs"
)

// active is an installed rule and its state.
type active struct {
	Rule
	errno    syscall.Errno
	delay    func() time.Duration
	released <-chan struct{} // closed when the rule is cleared

	matched atomic.Int64
	hits    atomic.Int64
	waiting atomic.Int64
}

func (a *active) state() RuleState {
	return RuleState{Rule: a.Rule, Matched: a.matched.Load(), Hits: a.hits.Load(), Waiting: a.waiting.Load()}
}

// takes reports whether the rule applies to an operation, and updates the rule's counters.
func (a *active) takes(op Op, path string) bool {
	if (a.Op != Any && a.Op != op) || !strings.Contains(path, a.Path) {
		return false
	}
	n := a.matched.Add(1)
	if n <= a.After || (a.Count > 0 && n > a.After+a.Count) {
		return false
	}
	a.hits.Add(1)
	return true
}

// hold blocks until the rule is cleared, or for at most d if d is not 0.
func (a *active) hold(d time.Duration) {
	a.waiting.Add(1)
	defer a.waiting.Add(-1)

	if d == 0 {
		<-a.released
		return
	}

	due := time.Now().Add(d)
	timer := time.NewTimer(d - sleep.Margin)
	defer timer.Stop()

	select {
	case <-timer.C:
		sleep.For(time.Until(due))
		time.Sleep(time.Until(due)) // in case a signal interrupted the sleep
	case <-a.released:
	}
}

// rules is the ordered list of active rules.
type rules []*active

// before applies the rules to an operation that is about to run, and returns whether and how it must fail. The rules
// are matched against the path in the argument seen, and errors report the path in the argument name.
func (rs rules) before(op Op, seen, name string) hookfs.Verdict {
	for _, a := range rs {
		if !a.takes(op, seen) {
			continue
		}
		switch a.Action {
		case Delay:
			a.hold(max(1, a.delay())) // 0 would stall
		case Stall:
			a.hold(0)
		case Error, Short:
			err := &fs.PathError{Op: string(op), Path: name, Err: a.errno}
			return hookfs.Verdict{Skip: true, Half: a.Action == Short, Err: err}
		}
	}

	return hookfs.Verdict{}
}
