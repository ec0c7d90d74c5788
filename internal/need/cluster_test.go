//go:build unix

package need

import "testing"

func TestSlotsLimitClustersAcrossTestBinaries(t *testing.T) {
	dir := t.TempDir()
	first := &slots{dir: dir, count: 2}
	second := &slots{dir: dir, count: 2}
	checkFree := func(t *testing.T, want bool) {
		t.Helper()
		file, err := (&slots{dir: dir, count: 2}).await()
		if got := err == nil; got != want {
			t.Errorf("got a free slot = %t (%v), want %t", got, err, want)
		}
		_ = file.Close()
	}

	t.Run("holder", func(t *testing.T) {
		first.take(t)
		first.take(t)
		t.Run("subtest shares the slot", func(t *testing.T) {
			first.take(t)
			checkFree(t, true)
		})
		t.Run("another binary takes the last one", func(t *testing.T) {
			second.take(t)
			checkFree(t, false)
		})
		checkFree(t, true)
	})

	second.take(t)
	checkFree(t, true)
}
