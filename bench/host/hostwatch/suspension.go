package hostwatch

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// suspensionTick is the interval at which a [Suspension] checks that its process runs.
const suspensionTick = longPause / 2

// signalDelayMax is the time after a gap in which its SIGCONT is expected.
const signalDelayMax = 500 * time.Millisecond

// Suspension notices if this process is stopped, as by Ctrl-Z, and continued. The system under test keeps running in
// that time, so the missing load would look like its outage.
//
// It needs both SIGCONT and a gap in its ticks. A busy host causes gaps too, and a closing terminal sends SIGCONT to
// processes that were never stopped.
type Suspension struct {
	continued  chan os.Signal
	stop       chan struct{}
	longestGap chan gap
}

// gap is a time without a tick.
type gap struct {
	length time.Duration
	ended  time.Time
}

// WatchSuspension starts to watch. The caller must call [Suspension.Stop].
func WatchSuspension() *Suspension {
	s := &Suspension{
		continued:  make(chan os.Signal, 1),
		stop:       make(chan struct{}),
		longestGap: make(chan gap),
	}
	signal.Notify(s.continued, syscall.SIGCONT)
	go s.tick(time.Now())
	return s
}

func (s *Suspension) tick(last time.Time) {
	ticker := time.NewTicker(suspensionTick)
	defer ticker.Stop()

	var longest gap
	for stopped := false; !stopped; {
		select {
		case <-ticker.C:
		case <-s.stop:
			stopped = true
		}

		now := time.Now()
		if length := now.Sub(last); length > longest.length {
			longest = gap{length: length, ended: now}
		}
		last = now
	}
	s.longestGap <- longest
}

// Stop returns a finding about the given run if the process was suspended.
func (s *Suspension) Stop(run int) []result.Finding {
	defer signal.Stop(s.continued)
	close(s.stop)
	longest := <-s.longestGap
	if longest.length < longPause {
		return nil
	}

	// A measurement that was due to end does so as soon as the process continues, possibly before the signal arrives.
	time.Sleep(time.Until(longest.ended.Add(signalDelayMax)))
	if len(s.continued) == 0 {
		return nil
	}

	values := finding.Values{"stopped_s": longest.length.Seconds()}
	return []result.Finding{result.NewFinding(finding.Suspended, run, values)}
}
