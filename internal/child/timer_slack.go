package child

import (
	"fmt"
	"os/exec"
	"runtime"
	"time"

	"github.com/raftmark/raftmark/internal/sleep"
)

// timerSlack is the Linux timer slack of a node's process. It makes the Go runtime's sysmon thread wake less often.
//
// While any goroutine runs, sysmon sleeps for 20 µs at a time, and retakes the P of a thread that it finds in the same
// system call twice. With Linux's default slack of 50 µs, this happens during most fsyncs of the log. Each occurrence
// costs an interrupt or a thread wake-up, which adds client latency; see docs/measurements/write-path.md. The systemd
// equivalent is TimerSlackNSec=. The Go runtime has no option for it (golang/go issue 18236).
const timerSlack = 500 * time.Microsecond

// TimerSlack returns the timer slack of processes that [Start] starts, or 0 if the system does not support it.
func TimerSlack() time.Duration {
	if _, err := sleep.Slack(); err != nil {
		return 0
	}
	return timerSlack
}

// startWithSlack starts a process with [TimerSlack]. The child inherits the slack of the thread that starts it.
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
	defer func() { _ = sleep.SetSlack(own) }() // cannot fail, because SetSlack succeeded above
	return start(cmd)
}
