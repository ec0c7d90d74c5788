package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// waitAsFirst is all that the first process of a container does for a benchmark: until ctx ends it takes over processes
// whose parent has ended, and reaps them. Whatever is measured is started beside it, and can be killed: the kernel
// protects the first process of a container from SIGKILL, and from all signals that it does not handle.
//
// It reaps every child of this process, also those that others wait for.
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
		case <-ended: // one signal may stand for several
		}
	}
}

// reapEnded forgets all children that have ended.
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
