package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// runAsInit acts as PID 1 of a benchmark container: it reaps orphaned processes until ctx is done. The processes under
// test must not be PID 1 themselves, because the kernel shields PID 1 from SIGKILL and from all signals that it does
// not handle.
//
// runAsInit reaps every child of this process, including those that other goroutines are waiting for.
func runAsInit(ctx context.Context) error {
	if err := adoptOrphans(); err != nil {
		return fmt.Errorf("become a subreaper: %w", err)
	}

	ended := make(chan os.Signal, 1)
	signal.Notify(ended, syscall.SIGCHLD)
	defer signal.Stop(ended)

	for {
		if err := reapEnded(); err != nil {
			return fmt.Errorf("reap processes: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ended: // signals may be coalesced
		}
	}
}

// reapEnded reaps all children that have exited.
func reapEnded() error {
	for {
		pid, err := syscall.Wait4(-1, nil, syscall.WNOHANG, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.ECHILD), err == nil && pid == 0:
			return nil
		case err != nil:
			return err
		}
	}
}
