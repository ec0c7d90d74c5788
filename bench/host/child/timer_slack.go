package child

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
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

// defaultSlack is the timer slack of a Linux process unless its parent chose another.
const defaultSlack = 50 * time.Microsecond

// ExecWithSlack executes the program again in the same process, with [TimerSlack]. Call it first in main. It returns if
// the slack is not the kernel's default or cannot be changed, or if wanted returns false.
//
// The slack belongs to a thread, and sysmon starts before main. Changing another thread's slack needs CAP_SYS_NICE, and
// syscall.AllThreadsSyscall does not work with cgo. After execve(2), all threads inherit the caller's slack.
func ExecWithSlack(wanted func() bool) {
	runtime.LockOSThread() // stay on the main thread while wanted blocks: only that thread has the parent-death signal
	defer runtime.UnlockOSThread()
	if own, err := sleep.Slack(); err != nil || own != defaultSlack || !wanted() {
		return
	}
	// os.Executable would rename a process that was started through a symbolic link, and may be the dynamic loader.
	program, _ := exec.LookPath(os.Args[0])
	named, _ := os.Stat(program)
	running, _ := os.Stat("/proc/self/exe") // SameFile is false after any of these errors
	if os.SameFile(named, running) && sleep.SetSlack(timerSlack) == nil {
		_ = syscall.Exec(program, os.Args, os.Environ()) // after a failure, the program is only slower
		_ = sleep.SetSlack(defaultSlack)
	}
}
