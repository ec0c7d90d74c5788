package relay

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"golang.org/x/sys/unix"
)

// firstFile is the child's descriptor for the first of [exec.Cmd.ExtraFiles].
const firstFile = 3

// Main runs the relay process. It forwards packets and executes the commands from stdin, until stdin is closed.
func Main(stdin io.Reader, stdout io.Writer) error {
	// Packet buffers are bounded and reused, so there is almost no garbage. Disable the collector, which would delay
	// packets. The memory limit handles the remaining garbage, such as reports.
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(BytesMax + 128<<20)
	commands := json.NewDecoder(stdin)
	answers := json.NewEncoder(stdout)
	var first command
	if err := commands.Decode(&first); err != nil {
		return fmt.Errorf("read the start command: %w", err)
	}
	if first.Start == nil {
		return errors.New("the first command must be start: this process is for internal use")
	}

	raisePriority()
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
		// The parent may have put the file in blocking mode; see os.File.Fd.
		if err := unix.SetNonblock(files[i], true); err != nil {
			return nil, fmt.Errorf("device of host %d: %w", s.Hosts[i], err)
		}
	}
	return newRelay(s.Hosts, files, s.Plan)
}

// execute runs a command, and returns when it has taken effect.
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

// report returns the packet statistics. It pauses forwarding only while it copies the counters. The parent process
// computes the quantiles, because this process rarely collects garbage.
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
