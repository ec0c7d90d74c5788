package sleep

import (
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/clock"
)

// NewPacer requests a minimal timer slack and scheduler time slice for its thread. The release function that it returns
// restores both settings.
func TestPacerMinimizesTimerSlackAndTimeSlice(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	// timeSlice returns the thread's time slice, or 0 if the kernel does not report it (before Linux 6.12, and in some
	// sandboxes).
	timeSlice := func() time.Duration {
		attributes, err := unix.SchedGetAttr(0, 0)
		if err != nil {
			return 0
		}
		return time.Duration(attributes.Runtime)
	}

	sliceBefore := timeSlice()
	slackBefore, slackErr := Slack()
	_, release := NewPacer(clock.New())
	if got, _ := Slack(); slackErr == nil && got > time.Nanosecond {
		t.Errorf("the pacing thread's timer slack is %v, want 1ns", got)
	}
	if got, want := timeSlice(), min(sliceBefore, sliceWanted); got != want {
		t.Errorf("the pacing thread's time slice is %v, want %v", got, want)
	}

	release()
	if got, _ := Slack(); got != slackBefore {
		t.Errorf("after release: got a timer slack of %v, want %v", got, slackBefore)
	}
	if got := timeSlice(); got != sliceBefore {
		t.Errorf("after release: got a time slice of %v, want %v", got, sliceBefore)
	}
}

func TestPacerCompensatesForLateTimers(t *testing.T) {
	const us = time.Microsecond
	for timerLate, want := range map[time.Duration]time.Duration{0: 0, 40 * us: 0, 300 * us: 300*us - leadMax} {
		var now, late time.Duration
		p := punctual{
			now: func() time.Duration {
				now += 50 * time.Nanosecond
				return now
			},
			sleep: func(until time.Duration) { now = until + timerLate },
		}

		for range 200 {
			at := now + time.Millisecond
			p.until(at)
			late = now - at
		}
		if late < want || late > want+us {
			t.Errorf("timer late by %v: woke %v late, want %v", timerLate, late, want)
		}
	}
}
