package interrupt

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// Context returns a context that is canceled by the first SIGINT, SIGTERM or SIGHUP. A second SIGINT terminates the
// process immediately. A second SIGHUP does not, because both the terminal and the shell send SIGHUP when a terminal
// closes.
func Context(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(parent, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	if signal.Ignored(syscall.SIGHUP) { // respect nohup
		return ctx, stop
	}
	ctx, stopHangUp := signal.NotifyContext(ctx, syscall.SIGHUP)
	return ctx, func() {
		stopHangUp()
		stop()
	}
}

// OutlivePipes turns writes to a broken pipe into errors for the rest of the process. By default, SIGPIPE on standard
// output terminates a Go program. In `raftmark bench 2>&1 | tee log`, Ctrl-C also terminates tee, so the next progress
// line would kill the benchmark before it has written its result. A node would die at its next log line if a log
// shipper exits.
//
// Every command that runs nodes or supervises them calls OutlivePipes before it starts one. Commands that only print do
// not, so that they exit quietly in `raftmark list | head`.
//
// The signal is caught instead of ignored, because child processes would inherit an ignored signal.
func OutlivePipes() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }
