package replica

import (
	"github.com/raftmark/raftmark/raft"
)

// Stalled reports whether a disk operation or Machine.Apply currently exceeds Options.DiskStallMax.
func (r *Replica) Stalled() bool { return r.stalled.Load() }

// stall handles a stall of the server's own disk. A leader transfers leadership if a follower is available, and
// otherwise steps down. The server does not campaign until the stall ends.
type stall struct {
	handsOver bool // a leadership transfer is in progress
}

// tick checks for a disk stall, and reports whether the core's timers must be suspended.
func (s *stall) tick(l *loop) bool {
	stalled := max(l.oldestWriteAge(), l.applyAge()) > l.stallMax || l.diskAge != nil && l.diskAge() > l.stallMax
	if before := l.stalled.Swap(stalled); stalled && !before {
		l.meter.diskStalls.Add(1)
		l.report(Event{Kind: EventDiskStall, Term: l.core.Term()})
		if err := l.transfer(raft.None); err != nil {
			l.logger.Debug("disk stalled, and leadership transfer failed", "err", err)
		}
		s.handsOver = true // corrected below if the transfer did not start
	}
	if !stalled {
		return false
	}
	s.handsOver = s.handsOver && l.core.Role() == raft.Leader && l.core.TransferTo() != raft.None
	if !s.handsOver {
		l.core.StepDown()
	}
	return !s.handsOver
}
