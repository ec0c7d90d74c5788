package whatif

import (
	"errors"
	"math"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// newBaseline returns the measurement that a prediction starts from: a three-node cluster with a median latency of 300
// µs, Poisson arrivals and the given critical path. Raftmark() is the critical path of raftmark's own nodes.
func newBaseline(writesPerS float64, path Path) Baseline {
	return Baseline{MedianUs: 300, WritesPerS: writesPerS, Poisson: true, Nodes: 3, Path: path}
}

// The expected values follow from the model's assumptions. Under load, the wait for an fsync in progress is uniformly
// distributed. For one disk, the median wait is 0.5 times the fsync time. For the faster of two disks, the factor is
// 1-sqrt(0.5).
func TestPredictionsMatchQueueingTheory(t *testing.T) {
	singleNode := newBaseline(2000, Raftmark())
	singleNode.Nodes = 1
	for name, c := range map[string]struct {
		b      Baseline
		wantUs float64
	}{
		"idle cluster":                   {newBaseline(0.1, Raftmark()), 40_000},
		"busy cluster":                   {newBaseline(2000, Raftmark()), 40_000 + 10_000*(1-math.Sqrt(0.5))},
		"one busy node":                  {singleNode, 15_000},
		"several fsyncs and round trips": {newBaseline(0.1, Path{Serial: 1, Replica: 2, RoundTrips: 2}), 90_000},
		"no fsync":                       {newBaseline(2000, Path{RoundTrips: 1}), 30_000},
		"no round trip":                  {newBaseline(2000, Path{Serial: 1, GroupCommit: true}), 15_000},
		"two serial fsyncs on one disk":  {newBaseline(2000, Path{Serial: 2, GroupCommit: true}), 30_000},
		"no group commit":                {newBaseline(10, Path{Serial: 1}), 10_000},
	} {
		p, err := Predict(c.b, Hardware{FsyncUs: 10_000, RTTUs: 30_000})
		if err != nil || math.Abs(p.MedianUs-300-c.wantUs) > 600 || p.OtherUs != 300 ||
			math.Abs(p.PathUs+p.QueueUs+p.OtherUs-p.MedianUs) > 1 {
			t.Errorf("%s: got prediction %+v and error %v, want a median of %.0f µs plus the baseline's 300 µs", name, p, err,
				c.wantUs)
		}
	}
}

// With zero network delay, a write commits after the second fastest of three fsyncs. If the write must also wait for
// the leader's fsync, its latency is higher.
func TestWaitingForTheLeadersDiskTakesLonger(t *testing.T) {
	leaderDiskBaseline := newBaseline(0.1, Raftmark())
	leaderDiskBaseline.Path.LeaderDisk = true
	withWait, errWith := Predict(leaderDiskBaseline, Hardware{FsyncUs: 10_000})
	withoutWait, errWithout := Predict(newBaseline(0.1, Raftmark()), Hardware{FsyncUs: 10_000})
	if err := errors.Join(errWith, errWithout); err != nil || withWait.MedianUs < withoutWait.MedianUs+100 {
		t.Errorf("got a median of %.0f µs when waiting for the leader's disk and %.0f µs otherwise (error: %v), "+
			"want at least 100 µs more when waiting", withWait.MedianUs, withoutWait.MedianUs, err)
	}
}

func TestPredictRejectsUnsupportedBaselines(t *testing.T) {
	cpuBound := newBaseline(100, Raftmark())
	smallWindow := newBaseline(4000, Raftmark())
	miscalibrated := newBaseline(100, Raftmark())
	cpuBound.MedianUs = 50_000
	smallWindow.Window = 64
	miscalibrated.FsyncUs = 20_000
	for want, b := range map[error]Baseline{
		errCPU:         cpuBound,
		errWindow:      smallWindow,
		errDisk:        newBaseline(500, Path{Replica: 1, RoundTrips: 1}),
		errCalibration: miscalibrated,
	} {
		if _, err := Predict(b, Hardware{FsyncUs: 2000, RTTUs: 30_000}); !errors.Is(err, want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestBaselineIsDerivedFromBenchmarkResult(t *testing.T) {
	baselineWith := func(key string, value any) (Baseline, error) {
		r := &result.Result{}
		r.Summary.Calibration.FsyncUs.P50, r.Summary.Calibration.RTTUs.P50 = new(500.0), new(20.0)
		arm := &result.Arm{
			Durability: "fsync",
			Steady:     &result.Steady{OfferedPerS: 1000},
			Config: map[string]any{
				"placement":  "process",
				"nodes":      5,
				"sync_delay": "2ms",
				"link":       map[string]any{"delay": "3ms"},
				"load":       map[string]any{"schedule": "const", "payload": "1MiB", "read_share": 0.25},
			},
		}
		arm.Steady.ResponseUs.P50, arm.Config[key] = new(9000.0), value
		return BaselineOf(r, arm, Raftmark())
	}

	want := Baseline{Hardware{2500, 6020}, 9000, 750, false, 5, 8, Raftmark()}
	if got, err := baselineWith("name", "quick"); got != want || err != nil {
		t.Errorf("got baseline %+v and error %v, want %+v", got, err, want)
	}

	want.Path.LeaderDisk = true
	if got, err := baselineWith("raft", map[string]any{"await_leader_sync": true}); got != want || err != nil {
		t.Errorf("with await_leader_sync: got baseline %+v and error %v, want %+v", got, err, want)
	}

	for key, value := range map[string]any{
		"placement":   "remote",
		"nodes":       0,
		"link":        map[string]any{"loss": 0.01},
		"links":       []any{1},
		"sync_delay":  "x",
		"load":        map[string]any{"schedule": "poisson", "read_share": 0.9},
		"client_link": map[string]any{"delay": "1ms"},
	} {
		if _, err := baselineWith(key, value); err == nil {
			t.Errorf("setting %s = %v: got no error, want the result to be rejected as a baseline", key, value)
		}
	}
}

func FuzzParseChange(f *testing.F) {
	for _, text := range []string{"fsync=2ms,rtt=30ms", "rtt=0", "", "rtt=-1s", "fsync=1h", "rtt=1s,rtt=2s", "cpu=2"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseChange(text)
		if h := c.Apply(Hardware{}); err == nil &&
			(c == Change{} || min(h.FsyncUs, h.RTTUs) < 0 || max(h.FsyncUs, h.RTTUs) > microseconds(durationMax)) {
			t.Errorf("the invalid change %q was accepted, and yields hardware %+v", text, h)
		}
	})
}

// The published validation compares the model's predictions with real measurements. After a change to the model, repeat
// the validation by running "make test-what-if" with a new seed.
func TestPublishedValidationMatchesCurrentModel(t *testing.T) {
	validation, err := Published()
	if err != nil || len(validation.Cases) < 20 {
		t.Fatalf("got %d validation cases and error %v, want at least 20 cases", len(validation.Cases), err)
	}
	for _, c := range validation.Cases {
		if p, _ := Predict(c.Baseline, c.Target); math.Abs(p.MedianUs-c.PredictedUs) > 0.01*c.PredictedUs {
			t.Errorf("%+v: the model predicts %.0f µs, but the published validation records a prediction of %.0f µs", c.Target,
				p.MedianUs, c.PredictedUs)
		}
	}
}

func TestPredictionsOutsideValidatedRangeAreRejected(t *testing.T) {
	accuracy := Validation{Cases: []Case{
		{Baseline: newBaseline(50, Raftmark()), Target: Hardware{1000, 2000}, PredictedUs: 75, MeasuredUs: 100},
		{Baseline: newBaseline(500, Raftmark()), Target: Hardware{20_000, 50_000}, PredictedUs: 75, MeasuredUs: 100},
	}}.Accuracy()
	if accuracy.Bias != -0.25 || accuracy.Check(newBaseline(501, Raftmark()), Hardware{2000, 2000}) == nil {
		t.Errorf("got accuracy %+v, want a bias of -0.25, and 501 writes per second rejected as outside the validated range",
			accuracy)
	}

	for h, wantAccepted := range map[Hardware]bool{
		{1000, 50_000}: true,
		{0, 2000}:      true,
		{999, 2000}:    false,
		{20_001, 2000}: false,
		{1000, 50_001}: false,
	} {
		if err := accuracy.Check(newBaseline(500, Raftmark()), h); (err == nil) != wantAccepted {
			t.Errorf("%+v: got %v, want accepted = %v", h, err, wantAccepted)
		}
	}
}
