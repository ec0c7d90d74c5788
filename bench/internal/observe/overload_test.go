package observe

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// queueModel models a server with a constant service time, and a load generator that stalls periodically.
type queueModel struct {
	serviceTime, serverTimeout time.Duration
	stall, period              time.Duration
	inflightMax                int
}

// entries returns the operations of a phase at 1000 ops/s.
func (q queueModel) entries(phase time.Duration) (all []loadgen.Entry) {
	var freeAt time.Duration
	var inflight []time.Duration
	for due := time.Duration(0); due < phase; due += time.Millisecond {
		now := due
		if sinceStallStart := (due + q.period/2) % q.period; sinceStallStart < q.stall {
			now += q.stall - sinceStallStart
		}
		for len(inflight) > 0 && inflight[0] <= now {
			inflight = inflight[1:]
		}
		e := loadgen.Entry{Intended: due, Dispatched: -1, Done: now, Deadline: due + 30*time.Second, Outcome: loadgen.Shed}
		if len(inflight) < q.inflightMax {
			freeAt = max(freeAt, now) + q.serviceTime
			e.Dispatched, e.Sent, e.Done, e.Outcome = now, now, freeAt, loadgen.OK
			if q.serverTimeout > 0 && freeAt-now > q.serverTimeout {
				e.Done, e.Outcome = now+q.serverTimeout, loadgen.Unknown
			}
			inflight = append(inflight, e.Done)
		}
		all = append(all, e)
	}
	return all
}

func TestOverloadIsDistinguishedFromLateGenerator(t *testing.T) {
	const us, ms, phase = time.Microsecond, time.Millisecond, 8 * time.Second
	for name, c := range map[string]struct {
		q    queueModel
		want string
	}{
		"saturated nodes delay the generator": {queueModel{1050 * us, 0, 40 * ms, time.Second, 8192},
			"rate-not-achieved/overload"},
		"one stall sheds operations": {queueModel{100 * us, 0, 60 * ms, phase, 16}, "not-acknowledged/invalid"},
		"many stalls shed operations": {queueModel{100 * us, 0, 60 * ms, 400 * ms, 16},
			"not-acknowledged/invalid rate-not-achieved/invalid generator-late/invalid"},
		"the server times out before the client": {queueModel{10 * ms, 1500 * ms, 0, phase, 8192},
			"not-acknowledged/overload/1500000 rate-not-achieved/overload/1500000"},
	} {
		s := NewSteady()
		s.Moves = true
		s.Add(1, c.q.entries(phase), 0, phase, nil)
		_, findings := s.Summary()
		result.AttributeOverload(findings)
		var got []string
		for _, f := range findings {
			text := fmt.Sprintf("%s/%s", f.Code, f.Severity)
			if f.Values[finding.Abandoned] == true {
				text += fmt.Sprintf("/%.0f", f.Values[finding.WaitedP50])
			}
			got = append(got, text)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
