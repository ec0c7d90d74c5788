package child

import (
	"fmt"
	"os/exec"
	"runtime"
	"time"

	"github.com/raftmark/raftmark/internal/sleep"
)

// timerSlack lets the Go runtime of a node rest. The runtime's monitor sleeps for 20 µs at a time while anything runs,
// and takes the processor from whoever it finds in the same system call twice: with the 50 µs of slack that Linux
// gives, from most syncs of a log. Each costs an interrupt or the wake-up of a thread, and clients feel it: see
// docs/measurements/write-path.md. systemd has the same as TimerSlackNSec=; the runtime has no such option (golang/go
// issue 18236).
const timerSlack = 500 * time.Microsecond

// TimerSlack returns the timer slack of processes that [Start] starts, or 0 if the system does not support it.
func TimerSlack() time.Duration {
	if _, err := sleep.Slack(); err != nil {
		return 0
	}
	return timerSlack
}

// startSlack starts a process with [TimerSlack]: it inherits that of the thread that start starts it on.
func startWithSlack(cmd *exec.Cmd, start func(*exec.Cmd) error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	own, err := sleep.Slack()
	if err != nil {
		return start(cmd)
	}
	if err := sleep.SetSlack(timerSlack); err != nil {
		return fmt.Errorf("set the timer slack: %w", err)
	}
	defer func() { _ = sleep.SetSlack(own) }() // the same call has just succeeded
	return start(cmd)
}
