package preload

import (
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

func TestAutomaticPreloadOnlyIfReadsNeedItAndItIsSmall(t *testing.T) {
	for _, c := range []struct {
		workload loadgen.Workload
		keys     int // that are preloaded
	}{
		{loadgen.Workload{}, 0},
		{loadgen.Workload{ReadShare: 0.8}, 10_000},
		{loadgen.Workload{ReadShare: 0.8, PayloadBytes: 1 << 20}, 0},
		{loadgen.Workload{ReadShare: 0.8, KeyDist: loadgen.KeysSequential}, 0},
		{loadgen.Workload{ReadShare: 1, KeyDist: loadgen.KeysSequential, PayloadBytes: 1 << 20}, 128},
	} {
		w := Automatic(loadgen.Options{Workload: c.workload}.WithDefaults()).Workload
		if w.Preload != (c.keys > 0) || (w.Preload && w.Keys != c.keys) {
			t.Errorf("%+v: got preload = %t with %d keys", c, w.Preload, w.Keys)
		}
	}
}

func TestReadsThatMostlyMissAreInvalid(t *testing.T) {
	if got := JudgeReads(950, 50, false); len(got) > 0 {
		t.Errorf("5%% misses: got %v, want no finding", got)
	}
	for misses, fails := range map[int64]bool{200: false, 501: true} {
		if got := JudgeReads(1000-misses, misses, false); len(got) != 1 || got[0].Severity.Fails() != fails {
			t.Errorf("%d misses of 1000: got %v, want one finding with fails = %t", misses, got, fails)
		}
	}
}
