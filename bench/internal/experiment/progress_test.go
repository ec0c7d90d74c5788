package experiment

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// The first 80 columns of the progress line show the leader and the p99, even if the arm and phase names are long.
func TestProgressShowsKeyFieldsIn80Columns(t *testing.T) {
	u := Update{
		ElapsedS: 12_345,
		Run:      100,
		Runs:     240,
		Arm:      strings.Repeat("a", 60),
		Phase:    "64 proposers, 128B",
		Trial:    100,
		Trials:   100,
		Offered:  100_000,
		Achieved: 100_000,
		P50Us:    123_400,
		P99Us:    987_600,
		Leader:   1,
		Term:     2,
	}
	if got := u.String(); !strings.Contains(got[:79], "leader 1  p99 987.6ms") {
		t.Errorf("first 79 columns: got %q, want the leader and the p99", got[:79])
	}

	u.Arm = "quic"
	u.Phase = "leader-kill"
	if got := u.String(); !strings.Contains(got[:79], "trial 100/100") {
		t.Errorf("first 79 columns: got %q, want the trial number", got[:79])
	}

	u.Leader = 0
	if got := u.String(); !strings.Contains(got[:79], "no leader") {
		t.Errorf("first 79 columns: got %q, want 'no leader'", got[:79])
	}

	u.Phase = "noop"
	if got := u.String(); !strings.Contains(got, "undisturbed") || strings.Contains(got, "noop") {
		t.Errorf("got %q, want the noop phase to be labeled 'undisturbed', as in the reports", got)
	}
}

// The displayed remaining time includes the progress of the current run. During the last run, the remaining time
// decreases steadily. It is hidden once that run exceeds its estimated duration.
func TestRemainingTimeTracksCurrentRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var remainingTexts []string
		var lastUpdate Update
		p := StartProgress(func(u Update) {
			lastUpdate = u
			_, text, _ := strings.Cut(u.String(), "calibrate")
			remainingTexts = append(remainingTexts, strings.TrimSpace(text))
		}, 130*time.Second, 2)

		p.Phase("calibrate", 0, 0)
		time.Sleep(10*time.Second + time.Millisecond)
		p.BeginRun("")
		p.Phase("calibrate", 0, 0)
		time.Sleep(50 * time.Second)
		p.EndRun(50 * time.Second)
		p.BeginRun("")
		p.Phase("calibrate", 0, 0)
		time.Sleep(60 * time.Second) // 10 s longer than the first run
		p.Leader(1, 2)
		p.Stop()
		if got := lastUpdate.String(); got != " 120s  run 2/2  write" {
			t.Errorf("last update: got %q, want an update without a remaining time", got)
		}

		for second, want := range map[int]string{
			1:   "2m9s left",
			60:  "1m10s left",
			61:  "49s left",
			90:  "20s left",
			107: "3s left",
			115: "",
			120: "",
		} {
			if got := remainingTexts[second-1]; got != want {
				t.Errorf("remaining time after %d s: got %q, want %q", second, got, want)
			}
		}
	})
}

// A preload shows its keys, and its time is added to the plan of every run instead of using it up.
func TestPreloadExtendsRemainingTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := StartProgress(nil, 60*time.Second, 2)
		defer p.Stop()
		p.BeginRun("")
		p.Phase("preload", 0, 0)

		var preload atomic.Pointer[loadgen.PreloadProgress]
		preload.Store(&loadgen.PreloadProgress{
			Active:  true,
			Keys:    400,
			Written: 100,
			Took:    10 * time.Second,
			Left:    30 * time.Second,
		})

		end := p.Preload(func() loadgen.Counters { return loadgen.Counters{Preload: *preload.Load()} })
		time.Sleep(10 * time.Second)
		if got, want := p.current().String(), "  10s  run 1/2  preload 100 of 400 keys  2m10s left"; got != want {
			t.Errorf("during the preload: got %q, want %q", got, want)
		}

		time.Sleep(20 * time.Second)
		preload.Store(&loadgen.PreloadProgress{Keys: 400, Written: 400, Took: 30 * time.Second})
		end()
		p.Phase("warmup", 0, 0)
		if got, want := p.current().String(), "  30s  run 1/2  warmup  1m30s left"; got != want {
			t.Errorf("after the preload: got %q, want %q", got, want)
		}
	})
}
