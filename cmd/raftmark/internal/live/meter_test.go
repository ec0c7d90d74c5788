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
