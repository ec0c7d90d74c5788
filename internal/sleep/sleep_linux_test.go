package sleep

import (
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/clock"
)

// The pacer requests the minimum time slice for its thread, and release restores the thread's settings.
func TestPacingThreadHasShortSlices(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	slice := func() time.Duration { // 0 without per-thread slices: before Linux 6.12, and in some sandboxes
		attributes, err := unix.SchedGetAttr(0, 0)
		if err != nil {
			return 0
		}
		return time.Duration(attributes.Runtime)
	}
	before := slice()
	slack, slackErr := Slack()
	_, release := NewPacer(clock.New())
	if got, _ := Slack(); slackErr == nil && got > time.Nanosecond {
		t.Errorf("the pacing thread's timer slack is %v, want 1ns", got)
	}
	if got, want := slice(), min(before, sliceWanted); got != want {
		t.Errorf("the pacing thread's slice is %v, want %v", got, want)
	}
	release()
	if got, _ := Slack(); got != slack {
		t.Errorf("after release: got a timer slack of %v, want %v", got, slack)
	}
	if got := slice(); got != before {
		t.Errorf("after release: got a slice of %v, want %v", got, before)
	}
}
