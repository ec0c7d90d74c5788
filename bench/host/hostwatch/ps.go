package hostwatch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// psWatcher samples the CPU usage with ps(1), on a system without /proc. It misses the time that a process uses between
// the last sample and its exit.
//
// Note: libproc needs cgo or package unsafe, and shows only the user's own processes.
type psWatcher struct {
	list func() ([]byte, error) // returns the input of parsePS
	root int                    // the benchmark's process
	cpus int
}

// watch implements [Main].
func (w psWatcher) watch(out io.Writer) error {
	clk := clock.New()
	before, err := w.processes()
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintln(out); err != nil {
		return fmt.Errorf("report the start: %w", err)
	}

	lines := json.NewEncoder(out)
	span := Span{To: clk.Now()}
	var scan time.Duration
	for {
		time.Sleep(sampleLength(scan))
		began := clk.Now()
		now, _ := w.processes() // the sample is blind on error
		span = Span{span.To, clk.Now()}
		scan = span.To - began

		if err := lines.Encode(w.sample(span, before, now)); err != nil {
			return fmt.Errorf("write a sample: %w", err)
		}
		before = now
	}
}

func (w psWatcher) processes() (map[int]Process, error) {
	text, err := w.list()
	if err != nil {
		return nil, fmt.Errorf("run ps: %w", err)
	}

	all := parsePS(string(text))
	if _, found := all[w.root]; !found {
		return nil, errors.New("run ps: it does not list the benchmark with a CPU time in fractions of a second")
	}
	return all, nil
}

// sample describes the span between two lists of processes. A list is nil if it could not be read.
func (w psWatcher) sample(span Span, before, now map[int]Process) Sample {
	s := Sample{Span: span, CPUs: w.cpus, Blind: before == nil || now == nil}
	if s.Blind {
		return s
	}

	var own, others, top float64 // seconds
	for pid, p := range now {
		used := max(0, p.cpuTime-before[pid].cpuTime).Seconds() // a PID may have been reused
		if !w.isForeign(now, pid) {
			own += used
			continue
		}

		others += used
		if used > top {
			top = used
			s.Top = p.Name
		}
	}

	available := span.Length().Seconds() * float64(w.cpus)
	s.Own = min(1, own/available)
	s.Others = min(1-s.Own, others/available)
	return s
}

// isForeign reports whether all ancestors of a process are known, and the benchmark is not among them.
func (w psWatcher) isForeign(all map[int]Process, pid int) bool {
	for range len(all) {
		p, known := all[pid]
		if !known || pid == w.root {
			return false
		}
		if p.parent == 0 {
			return true
		}
		pid = p.parent
	}
	return false
}

// parsePS parses lines of the form "PID PARENT MINUTES:SECONDS.FRACTION NAME", and skips all others. Whole seconds
// would make an almost idle process look busy at times. It also skips PID 0, the kernel, which mostly works for the
// system under test.
func parsePS(text string) map[int]Process {
	all := map[int]Process{}
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		if len(fields) < 3 || !strings.Contains(fields[2], ".") {
			continue
		}

		pid, pidErr := strconv.Atoi(fields[0])
		parent, parentErr := strconv.Atoi(fields[1])
		used, usedErr := time.ParseDuration(strings.Replace(fields[2], ":", "m", 1) + "s")
		if errors.Join(pidErr, parentErr, usedErr) == nil && pid > 0 && used >= 0 {
			all[pid] = Process{Name: strings.Join(fields[3:], " "), parent: parent, cpuTime: used}
		}
	}
	return all
}
