package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/await"
)

// disturb runs the CPU hogs and the disk's other writers, and calls strike once per period, until ctx is done.
func (f faults) disturb(ctx context.Context, work string, strike func() error) error {
	own, err := program.Own()
	if err != nil {
		return err
	}

	var group errgroup.Group
	start := func(fault func() error) {
		group.Go(func() error {
			if err := fault(); ctx.Err() == nil {
				return err
			}
			return nil
		})
	}

	for range f.Hogs * runtime.NumCPU() {
		start(exec.CommandContext(ctx, own, "hog").Run)
	}
	for i := 0; f.Neighbor > 0 && i < 2; i++ {
		start(func() error { return writeAndSync(ctx, work, f.Neighbor) })
	}

	start(func() (err error) {
		due := time.Now().Add(f.Period * 3 / 4)
		for n := 0; f.Period > 0 && err == nil && (f.Times == 0 || n < f.Times); n++ {
			if err = await.Pause(ctx, time.Until(due)); err == nil {
				err, due = strike(), due.Add(f.Period)
			}
		}
		return err
	})
	return group.Wait()
}

func pause(pid int, d time.Duration) error {
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		return err
	}
	time.Sleep(d)
	return syscall.Kill(pid, syscall.SIGCONT)
}

// hog keeps one CPU busy for at most the length of a run.
func hog(ctx context.Context) {
	for end := time.Now().Add(runMax); ctx.Err() == nil && time.Now().Before(end); {
	}
}

// writeAndSync overwrites and syncs a file until ctx is done.
func writeAndSync(ctx context.Context, dir string, size int) error {
	file, err := os.CreateTemp(dir, "neighbor")
	if err != nil {
		return err
	}
	block := make([]byte, 1<<20)
	_, err = rand.Read(block)
	for at := 0; err == nil && ctx.Err() == nil; at = (at + len(block)) % size {
		if _, err = file.WriteAt(block, int64(at)); err == nil && at == 0 {
			err = file.Sync()
		}
	}
	return errors.Join(err, file.Close())
}

// cpuTime returns the CPU time of a process's threads.
func cpuTime(pid int) (total time.Duration) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is valid
	for _, file := range files {
		var used time.Duration
		text, _ := os.ReadFile(file) // the thread may have exited
		_, _ = fmt.Sscan(string(text), &used)
		total += used
	}
	return total
}

// limitCPU moves a process into a new cgroup with a CPU quota, or into a child of that cgroup. The caller must call
// undo even after an error.
func limitCPU(pid int, cpus float64, onParent bool) (undo func() error, err error) {
	const periodUs, quotaMinUs = 100_000, 1000 // the kernel's default and minimum

	own, _ := os.ReadFile("/proc/self/cgroup") // without cgroups, Mkdir fails below
	base := "/sys/fs/cgroup"
	home := ""
	quotaFile := "cpu.max"
	if v1 := regexp.MustCompile(`:cpu(?:,cpuacct)?:(.*)`).FindSubmatch(own); v1 != nil {
		base = filepath.Join(base, "cpu", string(v1[1]))
		home = base
		quotaFile = "cpu.cfs_quota_us"
	} else if v2 := regexp.MustCompile(`0::(.*)`).FindSubmatch(own); v2 != nil {
		home = filepath.Join(base, string(v2[1]))
	}

	outer := filepath.Join(base, fmt.Sprint("raftmark-blind-", pid))
	inner := filepath.Join(outer, "node")
	write := func(dir, file string, value int) error {
		return os.WriteFile(filepath.Join(dir, file), fmt.Append(nil, value), 0o644)
	}

	if err := os.Mkdir(outer, 0o755); err != nil {
		return func() error { return nil }, fmt.Errorf("create a cgroup: %w", err)
	}
	undo = func() error { return errors.Join(write(home, "cgroup.procs", pid), os.Remove(inner), os.Remove(outer)) }
	joined := outer
	if onParent {
		joined = inner
	}

	return undo, errors.Join(os.Mkdir(inner, 0o755), write(outer, quotaFile, max(quotaMinUs, int(cpus*periodUs))),
		write(joined, "cgroup.procs", pid))
}
