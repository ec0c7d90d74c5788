package procs

import (
	"runtime"
	"testing"
)

func TestSharedProcessHasOnePUnlessItBorrows(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	defer func() { state.all = 0 }()
	var disk Blocking
	slowCallsOf := func(n int) {
		for range n {
			disk.Took(slowCall)
		}
	}
	for _, step := range []struct {
		what string
		do   func()
		want int
	}{
		{"not shared", func() { Borrow(); Return() }, 3},
		{"set by the user", func() { t.Setenv("GOMAXPROCS", "3"); Share(3) }, 3},
		{"more CPUs than nodes", func() { t.Setenv("GOMAXPROCS", ""); Share(2) }, 3},
		{"shared", func() { Share(3) }, 1},
		{"one of two borrowers left", func() { Borrow(); Borrow(); Return() }, 3},
		{"none left", Return, 1},
		{"a few slow calls", func() { slowCallsOf(slowCalls - 1) }, 1},
		{"many slow calls", func() { slowCallsOf(5) }, 3},
		{"a fast call", func() { disk.Took(0) }, 1},
	} {
		if step.do(); runtime.GOMAXPROCS(0) != step.want {
			t.Errorf("%s: GOMAXPROCS is %d, want %d", step.what, runtime.GOMAXPROCS(0), step.want)
		}
	}
}
