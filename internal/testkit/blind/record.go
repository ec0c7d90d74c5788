package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/harness/fusedisk"
	"github.com/raftmark/raftmark/internal/program"
)

const (
	warmup, steady = 300 * time.Millisecond, 2 * time.Second
	runMax         = 2 * time.Minute
	plantFile      = "plant.json"
	advisedDir     = "advised"
	conditionsFile = "conditions.txt"
	discardedDir   = "discarded"
	// A run with more than stealMax percent of CPU steal has a real bottleneck that was not injected. Such runs are
	// repeated regardless of their diagnosis, highest steal first. At most 1/runsPerRepeat of the runs are repeated.
	stealMax, runsPerRepeat = 10, 4
)

// record measures the runs that are missing from dir.
func record(ctx context.Context, dir, raftmark string, seed uint64, runs int) error {
	raftmark, err := filepath.Abs(raftmark)
	if err != nil {
		return err
	}
	work, err := filepath.Abs(filepath.Join(dir, "work"))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(work, 0o755); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }()
	own, err := program.Own()
	if err != nil {
		return err
	}
	can := abilities{lab: exec.CommandContext(ctx, own, "lab").Run() == nil}
	if disk, err := startDisk(ctx, work); err == nil {
		can.fuse = disk.Close() == nil
	}
	if err := os.WriteFile(filepath.Join(dir, conditionsFile), []byte(conditions(seed, runs, can)), 0o644); err != nil {
		return err
	}
	var failed []error
	measure := func(run int) {
		p, began := plantOf(seed, run, can), time.Now()
		if err := recordRun(ctx, p, runDir(dir, run), work, raftmark); err != nil {
			failed = append(failed, fmt.Errorf("run %d (%s): %w", run+1, p.Code, err))
			return
		}
		fmt.Printf("run %d of %d: %s, %.1f s\n", run+1, runs, p.Code, time.Since(began).Seconds())
	}
	for run := 0; run < runs && ctx.Err() == nil; run++ {
		if _, err := os.Stat(filepath.Join(runDir(dir, run), plantFile)); err != nil {
			measure(run)
		}
	}
	for ctx.Err() == nil {
		run, err := discardMostDisturbed(dir, runs)
		if run < 0 || err != nil {
			return errors.Join(append(failed, err)...)
		}
		measure(run)
	}
	return errors.Join(append(failed, ctx.Err())...)
}

func runDir(dir string, run int) string { return filepath.Join(dir, fmt.Sprintf("%03d", run+1)) }

// discardMostDisturbed moves the run with the highest CPU steal to discardedDir, and returns its number. It returns -1
// if no run should be repeated.
func discardMostDisturbed(dir string, runs int) (worst int, err error) {
	discarded, _ := os.ReadDir(filepath.Join(dir, discardedDir)) // the directory may not exist
	worst, most := -1, float64(stealMax)
	for run := range runs {
		if steal, _ := stealOf(runDir(dir, run)); steal > most { // a failed run has no telemetry
			worst, most = run, steal
		}
	}
	if worst < 0 || len(discarded) >= runs/runsPerRepeat {
		return -1, nil
	}
	to := filepath.Join(dir, discardedDir, fmt.Sprintf("%03d-%d", worst+1, len(discarded)+1))
	return worst, errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.Rename(runDir(dir, worst), to))
}

// conditions describes the command and the host, for the results page.
func conditions(seed uint64, runs int, can abilities) string {
	model := "unknown model"
	info, _ := os.ReadFile("/proc/cpuinfo") // exists only on Linux
	if m := regexp.MustCompile(`model name\s*: (.+)`).FindSubmatch(info); m != nil {
		model = string(m[1])
	}
	available := map[bool]string{true: "available", false: "not available"}
	return fmt.Sprintf("Measured on %s with `make test-explain SEED=%d RUNS=%d`, on one %s/%s host with %d CPUs (%s).\n"+
		"Each run loads three nodes for %v. FUSE was %s, and network namespaces were %s.\n",
		time.Now().UTC().Format(time.DateOnly), seed, runs, runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), model, steady,
		available[can.fuse], available[can.lab])
}

// recordRun measures a plant (an injected bottleneck), and repeats the measurement with any settings that the diagnosis
// recommends. It writes plantFile last, which marks the run as complete.
func recordRun(ctx context.Context, p plant, to, work, raftmark string) error {
	if err := os.RemoveAll(to); err != nil { // remove the files of an interrupted attempt
		return err
	}
	if err := plantAndMeasure(ctx, p, to, work, raftmark); err != nil {
		return err
	}
	d, err := diagnose(to)
	if err != nil {
		return err
	}
	d.Advise(p.Settings)
	if c, _ := d.Reason(); len(c.Changes) > 0 {
		advised := p
		advised.Settings = diagnosis.Settings{}
		maps.Copy(advised.Settings, p.Settings)
		for _, change := range c.Changes {
			advised.Settings[change.Key] = change.To
		}
		err = plantAndMeasure(ctx, advised, filepath.Join(to, advisedDir), work, raftmark)
	} else if c.Code == diagnosis.GC && p.MemoryLimit != "" {
		advised := p
		advised.MemoryLimit = "1GiB"
		err = plantAndMeasure(ctx, advised, filepath.Join(to, advisedDir), work, raftmark)
	}
	if err != nil {
		return err
	}
	text, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(to, plantFile), append(text, '\n'), 0o644)
}

func startDisk(ctx context.Context, work string) (*fusedisk.Disk, error) {
	return fusedisk.Start(ctx, fusedisk.Options{
		Folder: filepath.Join(work, "backing"), Mount: filepath.Join(work, "fuse"),
	})
}

// plantAndMeasure runs the benchmark in a child process, injects any bottleneck that is external to the benchmark, and
// copies the telemetry to the destination directory.
func plantAndMeasure(ctx context.Context, p plant, to, work, raftmark string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, runMax)
	defer cancel()
	if err := errors.Join(os.RemoveAll(work), os.MkdirAll(work, 0o755), os.MkdirAll(to, 0o755)); err != nil {
		return err
	}
	out := filepath.Join(work, "result")
	var disk *fusedisk.Disk
	if p.Fsync > 0 {
		if disk, err = startDisk(ctx, work); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, disk.Close()) }()
		out = filepath.Join(work, "fuse", "result")
	}
	own, err := program.Own()
	if err != nil {
		return err
	}
	text, err := json.Marshal(p)
	if err != nil {
		return err
	}
	child := exec.CommandContext(ctx, own, "measure", string(text), out, raftmark)
	child.Stderr, child.Cancel = os.Stderr, func() error { return child.Process.Signal(os.Interrupt) }
	loaded, err := child.StdoutPipe()
	if err != nil {
		return err
	}
	if err := child.Start(); err != nil {
		return err
	}
	if _, readErr := io.ReadFull(loaded, make([]byte, 1)); readErr == nil { // the warm-up has begun
		err = disturb(ctx, p, own, child.Process, disk)
	}
	if err := errors.Join(err, child.Wait()); err != nil {
		return err
	}
	data, err := os.ReadFile(filepath.Join(out, result.TelemetryFile))
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(to, result.TelemetryFile), data, 0o644)
}

// disturb injects the external bottlenecks from the start of the warm-up to the end of the steady-state measurement.
func disturb(ctx context.Context, p plant, own string, generator *os.Process, disk *fusedisk.Disk) error {
	ctx, cancel := context.WithTimeout(ctx, warmup+steady+100*time.Millisecond)
	defer cancel()
	for range p.Hogs {
		cmd := exec.CommandContext(ctx, own, "hog")
		if err := cmd.Start(); err != nil {
			return err
		}
		defer func() { cancel(); _ = cmd.Wait() }() // cancel kills the process, so Wait always fails
	}
	if disk != nil {
		if err := disk.Slow(p.Fsync); err != nil {
			return err
		}
		<-ctx.Done()
		return disk.Heal()
	}
	for p.PauseClient > 0 && await.Pause(ctx, steady/5) == nil {
		if err := pause(generator.Pid, p.PauseClient); err != nil {
			return err
		}
	}
	<-ctx.Done()
	return nil
}

func pause(pid int, d time.Duration) error {
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		return err
	}
	time.Sleep(d)
	return syscall.Kill(pid, syscall.SIGCONT)
}

// hog keeps one CPU busy for the length of a run.
func hog(ctx context.Context) {
	for end := time.Now().Add(2 * (warmup + steady)); ctx.Err() == nil && time.Now().Before(end); {
	}
}
