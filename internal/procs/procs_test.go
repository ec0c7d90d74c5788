package procs

import (
	"runtime"
	"testing"
)

// On a host with at least as many nodes as CPUs, New returns a Limiter that sets GOMAXPROCS to 1. The original value
// is restored between Borrow and Return, and after a series of slow blocking calls. New's argument is the node count.
func TestLimiterSetsGOMAXPROCSToOneExceptDuringBorrow(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	t.Setenv("GOMAXPROCS", "3")
	if New(3) != nil {
		t.Error("GOMAXPROCS was limited although the user set it")
	}

	t.Setenv("GOMAXPROCS", "")
	if New(2).Shared() {
		t.Error("GOMAXPROCS was limited although there are more CPUs than nodes")
	}

	l := New(3)
	diskCalls := Blocking{Limiter: l}
	reportSlowCalls := func(n int) {
		for range n {
			diskCalls.Took(slowCall)
		}
	}

	for _, step := range []struct {
		name   string
		action func()
		want   int
	}{
		{"Return on a nil Limiter", (*Limiter)(nil).Return, 3},
		{"Return at the end of startup", l.Return, 1},
		{"two calls of Borrow and one of Return", func() { l.Borrow(); l.Borrow(); l.Return() }, 3},
		{"second call of Return", l.Return, 1},
		{"one slow call fewer than the threshold", func() { reportSlowCalls(slowCalls - 1) }, 1},
		{"slow calls above the threshold", func() { reportSlowCalls(5) }, 3},
		{"a fast call", func() { diskCalls.Took(0) }, 1},
		{"BeginBlocking", l.BeginBlocking, 3 + BlockedMax},
		{"Borrow and Return while calls block", func() { l.Borrow(); l.Return() }, 3 + BlockedMax},
		{"EndBlocking", l.EndBlocking, 1},
	} {
		step.action()
		if runtime.GOMAXPROCS(0) != step.want {
			t.Errorf("%s: GOMAXPROCS is %d, want %d", step.name, runtime.GOMAXPROCS(0), step.want)
		}
	}
}

func TestNodesShareCPUsOnlyOnSmallHosts(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	t.Setenv("GOMAXPROCS", "")

	for cpus, nodesMin := range map[int]int{1: 2, 2: 2, 4: 4, 8: 8, 64: 64} {
		runtime.GOMAXPROCS(cpus)
		if New(nodesMin-1).Shared() || !New(nodesMin).Shared() {
			t.Errorf("%d CPUs: want GOMAXPROCS to be limited from %d nodes on", cpus, nodesMin)
		}
	}
}

func TestNodeWithItsOwnCPUsChangesGOMAXPROCSOnlyForBlockingCalls(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	t.Setenv("GOMAXPROCS", "")
	runtime.SetDefaultGOMAXPROCS()
	usual := runtime.GOMAXPROCS(0)

	l := New(1)
	l.Return()
	before := runtime.GOMAXPROCS(0)
	l.BeginBlocking()
	during := runtime.GOMAXPROCS(0)
	l.EndBlocking()

	if after := runtime.GOMAXPROCS(0); before != usual || during != usual+BlockedMax || after != usual {
		t.Errorf("GOMAXPROCS is %d, then %d, then %d; want %d, %d and %[4]d", before, during, after, usual, usual+BlockedMax)
	}
}
