package wire

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"golang.org/x/sys/unix"
)

// firstFile is what the first of [exec.Cmd.ExtraFiles] is in the child.
const firstFile = 3

// Main is the wire's process: it carries packets and obeys the commands in stdin, until stdin ends.
func Main(stdin io.Reader, stdout io.Writer) error {
	// What waits is bounded and used again, so there is next to no garbage, and no collector that takes time from
	// packets. The limit is for the rest, such as reports.
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(BytesMax + 128<<20)
	commands, answers := json.NewDecoder(stdin), json.NewEncoder(stdout)
	var first command
	if err := commands.Decode(&first); err != nil {
		return fmt.Errorf("read the start command: %w", err)
	}
	if first.Start == nil {
		return errors.New("the first command must be start: this process is for internal use")
	}
	r, err := first.Start.relay()
	if err != nil {
		return errors.Join(err, answers.Encode(answer{Error: err.Error()}))
	}
	ended := make(chan struct{})
	go func() {
		r.run()
		close(ended)
	}()
	err = answers.Encode(answer{})
	for err == nil {
		var c command
		if err = commands.Decode(&c); err == nil {
			err = answers.Encode(r.execute(c))
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	err = errors.Join(err, r.do(func() { r.ended = true }))
	<-ended
	return err
}

func (s start) relay() (*relay, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	files := make([]int, len(s.Hosts))
	for i := range files {
		files[i] = firstFile + i
		// Whoever handed the file over may have made it wait: see os.File.Fd.
		if err := unix.SetNonblock(files[i], true); err != nil {
			return nil, fmt.Errorf("device of host %d: %w", s.Hosts[i], err)
		}
	}
	return newRelay(s.Hosts, files, s.Plan)
}

// obey does what c says, and returns after it.
func (r *relay) execute(c command) answer {
	err := c.validate()
	var report *Report
	switch {
	case err != nil:
	case c.Set != nil:
		err = r.do(func() { r.change(*c.Set) })
	case c.Cut != nil:
		err = r.do(func() { r.setCuts(*c.Cut) })
	case c.Report:
		report, err = r.report()
	default:
		err = errors.New("unknown command")
	}
	if err != nil {
		return answer{Error: err.Error()}
	}
	return answer{Report: report}
}

// report holds packets up only for as long as it takes to copy the counters. Whoever asked makes quantiles of them:
// what is thrown away here stays in memory for long.
func (r *relay) report() (*Report, error) {
	all := &Report{}
	pairs := make([]PairTraffic, len(r.directions))
	var late []int64
	err := r.do(func() {
		for i, d := range r.directions {
			pairs[i] = PairTraffic{Way: d.way, Traffic: d.traffic}
		}
		all.Strange = r.unroutable
		late = r.late.Export().Counts
	})
	if err != nil {
		return nil, err
	}
	for _, p := range pairs {
		if p.Traffic != (Traffic{}) {
			all.Pairs = append(all.Pairs, p)
			all.All = all.All.plus(1, p.Traffic)
		}
	}
	all.Lateness.Counts = trimZeros(late)
	var use unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &use); err != nil {
		return nil, fmt.Errorf("read the CPU time: %w", err)
	}
	all.CPU = time.Duration(use.Utime.Nano() + use.Stime.Nano())
	return all, nil
}
