package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/atomicfile"
)

const (
	warmup, observe    = 300 * time.Millisecond, 2500 * time.Millisecond
	observeEtcd        = 10 * time.Second
	runMax             = 2 * time.Minute
	attemptsMax        = 3
	runFile, inputName = "run.json", "input"
)

// run is the record of one plant.
type run struct {
	Plant      plant
	Conditions string // the date, the seed, the build and the host
	Version    string `json:",omitzero"` // etcd's version
	Member     uint64 `json:",omitzero"` // the ID of Plant.Member
	Client     latency
	Steal      float64 // the share of the host's CPU time that the hypervisor withheld
	Answer     answer
	Took       time.Duration // by the diagnosis
	Advice     *advice       `json:",omitzero"`
	// ExtraRevisions is the growth of etcd's revision minus the load's acknowledged writes. Up to UnknownWrites of them
	// can belong to the load too.
	ExtraRevisions, UnknownWrites int64 `json:",omitzero"`
}

// name returns the name of the run's directory.
func (r run) name() string {
	if r.Version == "" {
		return r.Plant.Name
	}
	return r.Plant.Name + "@" + r.Version
}

// answer is the output of raftmark explain --json.
type answer struct {
	Named []cause
	Error string `json:",omitzero"` // set if the command printed no diagnosis
	// Healthy is set if the diagnosis claimed that nothing is wrong.
	Healthy bool `json:",omitzero"`
}

type cause struct {
	Code, Metric, Evidence string
	Node                   uint64
	Named                  bool
}

// harness holds the absolute paths of the executable under test and of a scratch directory.
type harness struct{ raftmark, work string }

// record measures the plants that are missing from dir. A run that fails does not stop the others.
func record(ctx context.Context, plants []plant, seed uint64, dir, raftmark string) error {
	dir, dirErr := filepath.Abs(dir)
	raftmark, err := filepath.Abs(raftmark)
	if err := errors.Join(dirErr, err); err != nil {
		return err
	}

	conditions, version, err := conditionsOf(ctx, plants[0].system(), seed, raftmark)
	if err != nil {
		return err
	}

	h := harness{raftmark, filepath.Join(dir, "work")}
	var failed []error
	for i, p := range plants {
		r, began := run{Plant: p, Conditions: conditions, Version: version}, time.Now()
		own := filepath.Join(dir, r.name())
		if _, err := os.Stat(filepath.Join(own, runFile)); err == nil || ctx.Err() != nil {
			continue
		}
		r, err := attempt(ctx, os.Stdout, r, func(r *run) error { return h.recordRun(ctx, r, own) })
		if err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", r.name(), err))
			continue
		}
		fmt.Printf("%3d of %d  %-25s %4.1f s  %v\n", i+1, len(plants), p.Name, time.Since(began).Seconds(), r.Client)
	}

	return errors.Join(append(failed, ctx.Err())...)
}

// attempt repeats a run whose setup fails. It never repeats a run that has a diagnosis, which would discard an answer.
func attempt(ctx context.Context, log io.Writer, blank run, measure func(*run) error) (run, error) {
	for n := 1; ; n++ {
		r := blank
		err := measure(&r)
		if err != nil {
			fmt.Fprintf(log, "%s: attempt %d failed: %v\n", r.name(), n, err)
		}
		if err == nil || r.Took > 0 || n == attemptsMax || ctx.Err() != nil {
			return r, err
		}
	}
}

// recordRun measures a plant, and tests the advice in the first run of each kind of benchmark. It writes runFile last,
// which marks the run as complete.
func (h harness) recordRun(ctx context.Context, r *run, dir string) error {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	if err := h.measure(ctx, r, filepath.Join(dir, inputName)); err != nil {
		if r.Took == 0 || ctx.Err() != nil {
			return err
		}
		r.Answer.Error = "after the diagnosis: " + err.Error() // the run is kept, and cannot be right
	}
	if r.Plant.Via == viaResult && r.Plant.Name == r.Plant.Kind+"-1" {
		if err := h.followAdvice(ctx, r, dir); err != nil {
			return fmt.Errorf("follow the advice: %w", err)
		}
	}

	text, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, runFile), text, atomicfile.Options{})
}

// measure runs and diagnoses a plant, and stores the input of the diagnosis.
func (h harness) measure(ctx context.Context, r *run, input string) error {
	ctx, cancel := context.WithTimeout(ctx, runMax)
	defer cancel()

	if err := errors.Join(os.RemoveAll(h.work), os.MkdirAll(h.work, 0o755)); err != nil {
		return err
	}

	syscall.Sync() // otherwise the writeback of earlier files slows this run's fsyncs
	measure := h.measureCluster
	if r.Plant.Via == viaResult {
		measure = h.measureBenchmark
	} else if r.Plant.Apply > 0 {
		measure = h.measureSlowMachine
	}

	began := time.Now()
	before := stolen()
	err := measure(ctx, r, input)
	r.Steal = (stolen() - before).Seconds() / time.Since(began).Seconds() / float64(runtime.NumCPU())
	return errors.Join(err, ctx.Err(), os.RemoveAll(h.work))
}

// stolen returns the host's total CPU steal, or 0 if it is unknown.
func stolen() (ticks time.Duration) {
	text, _ := os.ReadFile("/proc/stat")
	if fields := strings.Fields(string(text)); len(fields) > 8 {
		_, _ = fmt.Sscan(fields[8], &ticks)
	}
	return ticks * 10 * time.Millisecond
}

// explain runs raftmark explain. A failure is part of the answer, because it counts against the diagnosis.
func explain(ctx context.Context, raftmark string, args ...string) (a answer, took time.Duration) {
	var notes bytes.Buffer
	cmd := exec.CommandContext(ctx, raftmark, append([]string{"explain", "--json"}, args...)...)
	began := time.Now()
	cmd.Stderr = &notes
	out, err := cmd.Output()
	var arms []struct {
		Causes  []cause
		Healthy bool
	}
	if decodeErr := json.Unmarshal(out, &arms); decodeErr != nil {
		a.Error = strings.Join(strings.Fields(fmt.Sprint(cmp.Or(err, decodeErr), ": ", &notes)), " ")
	}

	for _, arm := range arms {
		a.Healthy = a.Healthy || arm.Healthy
		for _, c := range arm.Causes {
			if c.Named && c.Code != "unknown" {
				a.Named = append(a.Named, c)
			}
		}
	}
	return a, time.Since(began)
}

// versionOf returns the first line that a program prints.
func versionOf(ctx context.Context, program, argument string) (string, error) {
	out, err := exec.CommandContext(ctx, program, argument).Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", program, argument, err)
	}
	line, _, _ := strings.Cut(string(out), "\n")
	return "`" + line + "`", nil
}

// conditionsOf describes a campaign. For etcd, it also returns the version that is on PATH.
func conditionsOf(ctx context.Context, system string, seed uint64, raftmark string) (text, version string, err error) {
	build, err := versionOf(ctx, raftmark, "version")
	target := "test-explain"
	window := observe
	model := "unknown model"
	if system == "etcd" && err == nil {
		var etcd string
		etcd, err = versionOf(ctx, "etcd", "--version")
		version = strings.Trim(etcd[strings.LastIndexByte(etcd, ' ')+1:], "`")
		target = "test-explain-etcd"
		window = observeEtcd
	}

	info, _ := os.ReadFile("/proc/cpuinfo")
	if m := regexp.MustCompile(`model name\s*: (.+)`).FindSubmatch(info); m != nil {
		model = string(m[1])
	}

	return fmt.Sprintf("Recorded on %s with `make %s SEED=%d`, using %s.\n"+
		"Three nodes and their clients shared one %s/%s host with %d CPUs (%s). Each diagnosis covers %v.",
		time.Now().UTC().Format(time.DateOnly), target, seed, build, runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), model,
		window), version, err
}

// readRuns returns the complete runs in dir.
func readRuns(dir string) ([]run, error) {
	files, _ := fs.Glob(os.DirFS(dir), "*/"+runFile) // the pattern is valid
	if len(files) == 0 {
		return nil, fmt.Errorf("%s has no recorded runs", dir)
	}

	runs := make([]run, len(files))
	for i, file := range files {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err == nil {
			err = json.Unmarshal(text, &runs[i])
		}
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", file, err)
		}
	}

	return runs, nil
}

// diagnoseAgain replaces the recorded answers with those of another executable. A run without an input keeps its own.
func diagnoseAgain(ctx context.Context, runs []run, dir, raftmark string) error {
	build, err := versionOf(ctx, raftmark, "version")
	if err != nil {
		return err
	}
	for i := range runs {
		input := filepath.Join(dir, runs[i].name(), inputName)
		if _, err := os.Stat(input); err == nil {
			runs[i].Answer, _ = explain(ctx, raftmark, input)
			runs[i].Conditions += "\nThe stored inputs were diagnosed again with " + build + "."
		}
	}
	return ctx.Err()
}
