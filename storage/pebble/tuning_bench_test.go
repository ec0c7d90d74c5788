package pebble

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/storage"
)

var (
	tuningsOut      = flag.String("tunings", "", "output file for the benchmark's result tables")
	tuningsDuration = flag.Duration("tunings-for", 270*time.Second, "approximate duration; at least one round runs")
	tuningsArms     = flag.String("tunings-arms", "kept", "arms to measure: kept (disable each default tuning in turn),\n"+
		"syncs (ways to wait for a sync), tried (rejected settings), or a regular expression for arm names")
)

// Environment variables and output file of the subprocess that measures one arm.
const (
	armEnv         = "RAFTMARK_TUNING_ARM"
	armDirEnv      = "RAFTMARK_TUNING_DIR"
	sampleFileName = "sample.json"
)

// TestMain runs the tuning benchmark instead of the tests if -tunings is set, as in make bench-storage. The benchmark
// compares configurations of the log, called arms, most of which disable one tuning (a performance optimization). It
// re-executes the test binary to measure each arm.
func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	switch {
	case os.Getenv(armEnv) != "":
		err = measureInProcess(os.Getenv(armEnv), os.Getenv(armDirEnv))
	case *tuningsOut != "":
		err = benchTunings()
	default:
		os.Exit(m.Run())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// benchTunings measures the default configuration and the selected arms. Arms are interleaved: each round measures
// every arm once, in random order and in a separate process.
func benchTunings() error {
	dir := os.Getenv("RAFTMARK_DIR")
	if dir == "" {
		dir = filepath.Dir(*tuningsOut)
	}
	if fs, err := memoryFSType(dir); err != nil || fs != "" {
		return errors.Join(err, fmt.Errorf("%s is on %q: want a disk-backed file system; set RAFTMARK_DIR", dir, fs))
	}

	results, err := chooseArms(*tuningsArms)
	if err != nil {
		return err
	}

	hostAtStart := describeHost()
	rounds := 0
	start := time.Now()
	for roundTime := time.Duration(0); rounds == 0 || time.Since(start)+roundTime < *tuningsDuration; rounds++ {
		roundStart := time.Now()
		for _, i := range rand.New(rand.NewPCG(uint64(rounds), 0)).Perm(len(results)) {
			s, err := measureInSubprocess(results[i].arm, dir)
			if err != nil {
				return fmt.Errorf("arm %q: %w", results[i].arm, err)
			}
			results[i].rounds = append(results[i].rounds, s)
		}
		roundTime = time.Since(roundStart)
		fmt.Fprintf(os.Stderr, "round %d: %v\n", rounds+1, roundTime.Round(time.Second))
	}

	text := formatResultsPage(results, rounds, hostAtStart)
	fmt.Print(text)
	return os.WriteFile(*tuningsOut, []byte(text), 0o644)
}

// chooseArms returns the two reference arms (the default configuration, measured twice), followed by the arms that the
// -tunings-arms flag selects.
func chooseArms(selector string) ([]armResults, error) {
	selectedArms := []arm{{name: defaultArm}, {name: repeatArm}}
	switch selector {
	case "kept":
		selectedArms = append(selectedArms, disabledTuningArms()...)
	case "syncs":
		selectedArms = append(selectedArms, syncArms()...)
	case "tried":
		selectedArms = append(selectedArms, rejectedArms()...)
	default:
		pattern, err := regexp.Compile(selector)
		if err != nil {
			return nil, err
		}
		for _, a := range arms()[len(selectedArms):] {
			if pattern.MatchString(a.name) {
				selectedArms = append(selectedArms, a)
			}
		}
	}

	var results []armResults
	for _, a := range selectedArms {
		results = append(results, armResults{arm: a.name})
	}
	return results, nil
}

// formatResultsPage formats the results as a Markdown page.
func formatResultsPage(results []armResults, rounds int, hostAtStart string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "`make bench-storage`: %d rounds, %s, %d processors, %s; at the end: %s.\n\n", rounds,
		time.Now().UTC().Format("2006-01-02"), runtime.NumCPU(), hostAtStart, describeHost())
	b.WriteString("First row: median (min–max) over the rounds. Other rows: median, and the per-round ratio to the\n" +
		"first row as median (min–max). Bold: all rounds agree on the direction, and the ratio is outside\n" +
		"the range of the second row, which differs from the first only by noise.\n\n")
	if rounds < roundsMin {
		b.WriteString("Fewer than 3 rounds: the results are inconclusive.\n\n")
	}
	writeTable(&b, results, timeColumns())
	b.WriteString("\n")
	writeTable(&b, results, resourceColumns())
	return b.String()
}

// armTimeout bounds the measurement of one arm in one round.
const armTimeout = 2 * time.Minute

// measureInSubprocess measures the arm in a separate process, which isolates its memory and CPU usage.
func measureInSubprocess(name, parent string) (sample, error) {
	dir, err := os.MkdirTemp(parent, "bench-storage-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeout(context.Background(), armTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0])
	cmd.Env = append(os.Environ(), armEnv+"="+name, armDirEnv+"="+dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, out)
	}
	text, err := os.ReadFile(filepath.Join(dir, sampleFileName))
	if err != nil {
		return nil, err
	}
	var s sample
	return s, json.Unmarshal(text, &s)
}

// measureInProcess measures the arm in this process and writes the sample to dir.
func measureInProcess(name, dir string) error {
	allArms := arms()
	i := slices.IndexFunc(allArms, func(a arm) bool { return a.name == name })
	if i < 0 {
		return fmt.Errorf("no arm %q", name)
	}

	s, err := measure(allArms[i], load{
		phaseDuration:   500 * time.Millisecond,
		pipelineBytes:   96 << 20,
		pipelineTimeout: 3 * time.Second,
		compactBytes:    16 << 20,
		prime:           true,
	}, dir, vfs.Default)
	if err != nil {
		return err
	}

	peak, err := peakResidentBytes()
	if err != nil {
		return err
	}

	s["memory"] = float64(peak) / (1 << 20)
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, sampleFileName), text, 0o644)
}

// TestTuningArmsRunWithTinyLoad runs every arm in memory with a tiny load, and checks that the results are plausible.
func TestTuningArmsRunWithTinyLoad(t *testing.T) {
	need.FullSuite(t)
	results := make([]armResults, 0, len(arms()))
	for _, a := range arms() {
		armOptions := a.options
		a.options = func(o *storage.Options) {
			if armOptions != nil {
				armOptions(o)
			}
			o.MemTableBytes = storage.MemTableBytesMin
			o.CacheBytes = storage.CacheBytesMin
		}

		s, err := measure(a, load{
			phaseDuration:   time.Millisecond,
			pipelineBytes:   3 << 20,
			pipelineTimeout: 10 * time.Second,
			compactBytes:    1 << 20,
		}, "/toy", vfs.NewMem())
		if err != nil {
			t.Fatalf("%s: %v", a.name, err)
		}

		for _, col := range timeColumns() {
			if s[col.key] <= 0 {
				t.Errorf("arm %s: metric %s = %v, want a positive value", a.name, col.key, s[col.key])
			}
		}
		if s["pipeline.wal"] < 1 || s["pipeline.wal"] > 2.5 {
			t.Errorf("arm %s: wrote %.2f WAL bytes per appended byte, want 1 to 2.5", a.name, s["pipeline.wal"])
		}
		results = append(results, armResults{arm: a.name, rounds: []sample{s}})
	}

	page := formatResultsPage(results, 1, "toy")
	for _, a := range arms() {
		if n := strings.Count(page, "| "+a.name+" |"); n != 2 {
			t.Errorf("arm %s appears in %d result tables, want 2", a.name, n)
		}
	}
}
