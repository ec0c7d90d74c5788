package procs

import (
	"runtime"
	"testing"
)

// On a host with at least as many nodes as CPUs, a node runs with GOMAXPROCS=1. Borrow, or a series of slow blocking
// calls, temporarily restores the original value.
func TestLimiterSetsGOMAXPROCSToOneExceptDuringBorrow(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	if t.Setenv("GOMAXPROCS", "3"); Share(3) != nil {
		t.Error("GOMAXPROCS was limited although the user set it")
	}
	if t.Setenv("GOMAXPROCS", ""); Share(2) != nil {
		t.Error("GOMAXPROCS was limited although there are more CPUs than nodes")
	}
	l := Share(3)
	disk := Blocking{Limiter: l}
	reportSlowCalls := func(n int) {
		for range n {
			disk.Took(slowCall)
		}
	}
	for _, step := range []struct {
		what string
		do   func()
		want int
	}{
		{"no limiter", Of(Handle{}).Return, 3},
		{"after startup", l.Return, 1},
		{"two calls of Borrow and one of Return", func() { l.Borrow(); l.Borrow(); l.Return() }, 3},
		{"second call of Return", l.Return, 1},
		{"a few slow calls", func() { reportSlowCalls(slowCalls - 1) }, 1},
		{"many slow calls", func() { reportSlowCalls(5) }, 3},
		{"a fast call", func() { disk.Took(0) }, 1},
	} {
		if step.do(); runtime.GOMAXPROCS(0) != step.want {
			t.Errorf("%s: GOMAXPROCS is %d, want %d", step.what, runtime.GOMAXPROCS(0), step.want)
		}
	}
}
