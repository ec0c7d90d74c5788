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

// entries returns the operations that the model produces at 1000 ops/s during phaseLength.
func (q queueModel) entries(phaseLength time.Duration) (ops []loadgen.Entry) {
	var freeAt time.Duration
	var inflight []time.Duration
	for dueAt := time.Duration(0); dueAt < phaseLength; dueAt += time.Millisecond {
		now := dueAt
		if sinceStallStart := (dueAt + q.period/2) % q.period; sinceStallStart < q.stall {
			now += q.stall - sinceStallStart
		}

		for len(inflight) > 0 && inflight[0] <= now {
			inflight = inflight[1:]
		}
		e := loadgen.Entry{
			Intended:   dueAt,
			Dispatched: -1,
			Done:       now,
			Deadline:   dueAt + 30*time.Second,
			Outcome:    loadgen.Shed,
		}
		if len(inflight) < q.inflightMax {
			freeAt = max(freeAt, now) + q.serviceTime
			e.Dispatched = now
			e.Sent = now
			e.Done = freeAt
			e.Outcome = loadgen.OK
			if q.serverTimeout > 0 && freeAt-now > q.serverTimeout {
				e.Done = now + q.serverTimeout
				e.Outcome = loadgen.Unknown
			}
			inflight = append(inflight, e.Done)
		}
		ops = append(ops, e)
	}
	return ops
}

func TestOverloadIsDistinguishedFromLateGenerator(t *testing.T) {
	const us, ms, phaseLength = time.Microsecond, time.Millisecond, 8 * time.Second
	for name, c := range map[string]struct {
		q    queueModel
		want string
	}{
		"saturated nodes delay the generator": {queueModel{1050 * us, 0, 40 * ms, time.Second, 8192},
			"rate-not-achieved/overload"},
		"one stall sheds operations": {queueModel{100 * us, 0, 60 * ms, phaseLength, 16}, "not-acknowledged/invalid"},
		"many stalls shed operations": {queueModel{100 * us, 0, 60 * ms, 400 * ms, 16},
			"not-acknowledged/invalid rate-not-achieved/invalid generator-late/invalid"},
		"the server times out before the client": {queueModel{10 * ms, 1500 * ms, 0, phaseLength, 8192},
			"not-acknowledged/overload/1500000 rate-not-achieved/overload/1500000"},
	} {
		s := Pool(SteadyPhase{Ops: OpsOf(c.q.entries(phaseLength)), To: phaseLength, Moves: true}.Record(1, nil))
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
