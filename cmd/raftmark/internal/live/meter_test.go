package live

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

func TestOutageWithoutWaitingWritesIsAnUpperBound(t *testing.T) {
	const gap = 400 * time.Millisecond
	for waited, want := range map[time.Duration]bool{time.Millisecond: true, gap - time.Millisecond: false} {
		m := newMeter()
		m.setRunning(true, time.Second)
		m.fault("leader-kill", time.Second)
		m.record(&loadgen.Op{Kind: loadgen.Set, Done: waited}, time.Second+gap)

		if got := m.outages(time.Second + gap)[0]; got.AtMost != want {
			t.Errorf("the write waited for %v: got %+v, want AtMost = %v", waited, got, want)
		}
	}
}

func TestOutageWithoutAFaultIsMarked(t *testing.T) {
	m := newMeter()
	m.setRunning(true, 0)
	acknowledge := func(now, waited time.Duration) { m.record(&loadgen.Op{Done: waited}, now) }

	// Neither the first connection, a distant cluster nor a sparse load is an outage.
	acknowledge(300*ms, 300*ms)
	acknowledge(1000*ms, 300*ms)
	recordAcknowledgements(m, 2000*ms, 3000*ms)
	checkOutages(t, m, 3000*ms)

	// A write waits.
	acknowledge(3400*ms, 395*ms)
	recordAcknowledgements(m, 3410*ms, 4000*ms)
	checkOutages(t, m, 4000*ms, "none injected 0.40")

	// Writes fail at once.
	for now := 4010 * ms; now < 4300*ms; now += 10 * ms {
		m.record(&loadgen.Op{Outcome: loadgen.Unknown, Done: ms}, now)
	}
	checkOutages(t, m, 4290*ms, "none injected 0.40", "none injected 0.29+")
	acknowledge(4300*ms, ms)
	checkOutages(t, m, 5000*ms, "none injected 0.40", "none injected 0.30")
}
