package saturation

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/loadgen"
)

// TestAttemptIsExtendedOnlyForHostInterference checks that an attempt is extended to make up for time in which
// the host was busy, up to a limit.
func TestAttemptIsExtendedOnlyForHostInterference(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		busy                 hostwatch.Span
		wantEnd, wantOmitted time.Duration
	}{
		"no interference":     {wantEnd: 30 * s},
		"host stall":          {hostwatch.Span{From: 5 * s, To: 7 * s}, 35 * s, 4*s + 50*ms},
		"host is always busy": {busy: hostwatch.Span{To: 60 * s}, wantEnd: 30 * s},
	} {
		w := &window{host: &hostwatch.Meter{}, length: 30 * s, slo: 50 * ms}
		w.SetWindow(0, loadgen.Forever)
		for at := time.Duration(0); at < 60*s; at += s {
			sample := hostwatch.Sample{From: at, To: at + s}
			if at >= c.busy.From && at < c.busy.To {
				sample.Others = 0.5
			}
			w.host.Add(sample)
		}

		now := s
		for !w.steer(nil, now) {
			now += s
		}
		w.SetWindow(0, now)
		if omitted := hostwatch.Total(w.period().omitted); now != c.wantEnd || omitted != c.wantOmitted {
			t.Errorf("%s: got the end %v and %v omitted, want %v and %v", name, now, omitted, c.wantEnd, c.wantOmitted)
		}
	}

	stall := hostwatch.Spans{{From: s, To: 2 * s}}
	got := statsWithout(observe.OpsOf(benchtest.Ops(0, 4*s, func(e *loadgen.Entry) {
		if stall.Contain(e.Intended) {
			e.Done += s
		}
	})), 0, 4*s, stall)
	if got.DurationS != 3 || got.OfferedPerS != 1000 || *got.ResponseUs.Max > 50_000 || len(got.Violations()) > 0 {
		t.Errorf("statistics excluding the stall: got %v, want 3 s at 1000/s without slow operations or violations", got)
	}
}
