package calibrate

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/poll"
)

func TestRunTakesAllMeasurementsAndRemovesItsFiles(t *testing.T) {
	dir := t.TempDir()
	var c result.Calibration
	poll.Longer(t, "enough samples of every measurement", 50*time.Millisecond, func(each time.Duration) bool {
		var err error
		if c, err = Run(context.Background(), Options{
			Dir:        dir,
			Each:       each,
			Transports: []Transport{{Name: "tcp", PayloadBytes: 128}, {Name: "quic", PayloadBytes: 64}},
		}); err != nil {
			t.Fatal(err)
		}
		ts := c.Transports
		return c.FsyncUs.N > 0 && c.RTTUs.N >= 100 && c.TimerLateUs.N >= 10 && c.GeneratorMaxPerS > 1000 &&
			len(ts) == 2 && ts[0].RTTUs.P50 != nil && ts[1].HeartbeatRTTUs.P50 != nil
	})
	if s := c.Storage; s.Verdict == "" || s.OverwriteUs.N == 0 || s.WriteUs.N == 0 {
		t.Errorf("got %+v, want a storage verdict and its samples", s)
	}

	t.Logf("%+v, class %s", c.Storage, c.DurabilityClass)
	if ts := c.Transports; ts[0].Name != "tcp" || ts[0].PayloadBytes != 128 || ts[1].Name != "quic" {
		t.Errorf("got transport measurements %+v, want tcp with 128 B payloads, then quic", ts)
	}
	if c.RTTUs.P50 == nil || *c.RTTUs.P50 <= 0 {
		t.Errorf("got round trip p50 %v, want above 0", c.RTTUs.P50)
	}

	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != 0 {
		t.Errorf("after calibration: got directory entries %v and error %v, want an empty directory", entries, err)
	}
}

func TestRunFailsOnMissingDirectory(t *testing.T) {
	_, err := Run(context.Background(), Options{Dir: "/does/not/exist", Each: 10 * time.Millisecond})
	if err == nil {
		t.Error("calibrated a directory that does not exist")
	}
}

func TestRunStopsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	start := time.Now()
	if _, err := Run(ctx, Options{Dir: t.TempDir(), Each: 30 * time.Second}); err == nil {
		t.Error("got no error from a canceled calibration")
	}
	if elapsed := time.Since(start); elapsed > 5*time.Second {
		t.Errorf("the canceled calibration took %v, want at most 5s", elapsed)
	}
}

// A sync that returns within microseconds cannot have reached a disk. The verdict "honest" means only that nothing
// suggests otherwise, because even a slow sync does not prove that the data is durable.
func TestStorageVerdict(t *testing.T) {
	samplesWithMedian := func(d time.Duration) []time.Duration {
		return []time.Duration{d, d, d, d, d, d, time.Second}
	}
	for _, c := range []struct {
		name          string
		place         hostinfo.Place
		syncDurations []time.Duration
		want          string
		wantStable    bool
	}{
		{"too fast", hostinfo.Place{}, samplesWithMedian(9 * time.Microsecond),
			"suspicious: the median time to overwrite and sync 4 KiB was 9µs", false},
		{"just below the minimum sync time", hostinfo.Place{}, samplesWithMedian(honestSyncMin - 1),
			"suspicious: the median time",
			false},
		{"exactly the minimum sync time", hostinfo.Place{}, samplesWithMedian(honestSyncMin), "honest", true},
		{"ext4 on a real disk", hostinfo.Place{Filesystem: "ext4", WriteCache: "write back"},
			samplesWithMedian(3 * time.Millisecond),
			"honest", true},
		{"slow tmpfs", hostinfo.Place{Unstable: "tmpfs"}, samplesWithMedian(time.Millisecond),
			"no stable storage: tmpfs", false},
		{"no barriers", hostinfo.Place{Suspicious: "ext4 is mounted with nobarrier"},
			samplesWithMedian(time.Millisecond),
			"suspicious: ext4 is mounted with nobarrier", false},
		{"not measured", hostinfo.Place{}, nil, "suspicious: no sync was measured", false},
	} {
		got := result.Storage{Verdict: judge(c.place, c.syncDurations)}
		if !strings.HasPrefix(got.Verdict, c.want) || got.Stable() != c.wantStable {
			t.Errorf("%s: got verdict %q and stable=%v, want verdict %q and stable=%v", c.name, got.Verdict, got.Stable(),
				c.want, c.wantStable)
		}
	}
}

func TestSmallSamplesHaveNoTailPercentiles(t *testing.T) {
	sample := make([]time.Duration, 50)
	for i := range sample {
		sample[i] = time.Duration(50-i) * time.Microsecond
	}
	q := microseconds(sample)
	if q.P99 != nil || q.P999 != nil {
		t.Error("got a p99 or p99.9 from only 50 values, want neither")
	}
	if q.P50 == nil || *q.P50 != 25 || *q.Min != 1 || *q.Max != 50 {
		t.Errorf("got %+v, want p50 25, min 1, max 50", q)
	}
}
