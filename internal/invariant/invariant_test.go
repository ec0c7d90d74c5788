package invariant

import (
	"bytes"
	"testing"
)

func TestCheckPanicsWithItsReason(t *testing.T) {
	cases := []struct {
		check func(ok bool)
		want  string
	}{
		{func(ok bool) { Check(ok, "commit %d > last %d", 3, 2) }, "invariant violated: commit 3 > last 2"},
		{func(ok bool) { Check1(ok, "no peer %d", 4) }, "invariant violated: no peer 4"},
		{func(ok bool) { Check2(ok, "%d > %s", 3, "two") }, "invariant violated: 3 > two"},
		{func(ok bool) { Check3(ok, "%d %d %d", 1, 2, 3) }, "invariant violated: 1 2 3"},
	}
	for _, c := range cases {
		if got := panicValue(func() { c.check(true) }); got != nil {
			t.Errorf("%s: got a panic with %v although the condition is true", c.want, got)
		}
		if got := panicValue(func() { c.check(false) }); got != c.want {
			t.Errorf("got panic value %v, want %q", got, c.want)
		}
	}
}

// panicValue calls f and returns its panic value, or nil.
func panicValue(f func()) (value any) {
	defer func() { value = recover() }()
	f()
	return nil
}

func TestPassingCheckAllocatesNothing(t *testing.T) {
	lastIndex := uint64(1 << 40) // large enough that converting it to an interface would allocate
	allocations := testing.AllocsPerRun(100, func() {
		lastIndex++
		Check1(lastIndex > 0, "last %d", lastIndex)
		Check2(lastIndex > 1, "last %d <= %d", lastIndex, lastIndex-1)
		Check3(lastIndex > 2, "last %d <= %d <= %d", lastIndex, lastIndex-1, lastIndex-2)
	})
	if allocations != 0 {
		t.Errorf("got %v allocations, want 0", allocations)
	}
}

func TestMangleOverwritesBufferOnlyWithInvariantsTag(t *testing.T) {
	original := []byte("released")
	buffer := bytes.Clone(original)
	Mangle(buffer)
	if changed := !bytes.Equal(original, buffer); changed != Enabled {
		t.Errorf("Mangle changed the buffer: got %v, want %v (true only with the build tag invariants)", changed, Enabled)
	}
	if Enabled && bytes.ContainsAny(buffer, "released") {
		t.Errorf("after Mangle: got buffer %q, want all original bytes overwritten", buffer)
	}
}
