package hostwatch

import (
	"bufio"
	"debug/buildinfo"
	"encoding/json"
	"math"
	"os/exec"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

// interval is the duration of each sleep, which determines the resolution of pause measurements.
const interval = time.Millisecond

// startupMax bounds the wait for the monitoring process.
const startupMax = time.Second

// sampleLength returns the length of the next sample. On a host with many processes, samples are lengthened so that
// listing them uses about 2% of one CPU.
func sampleLength(scan time.Duration) time.Duration {
	const sampleMin, sampleMax, scansPerSample = 200 * time.Millisecond, time.Second, 50
	return min(max(sampleMin, scansPerSample*scan), sampleMax)
}

// Span is the interval [From, To) on the host's monotonic clock.
type Span struct{ From, To time.Duration }

// Length returns the duration of the span.
func (s Span) Length() time.Duration { return s.To - s.From }

// Sample describes the host during a span.
type Sample struct {
	Span
	CPUs   int     // number of CPUs that the benchmark may use
	Others float64 // fraction of the allowed CPUs that other processes used
	Own    float64 // fraction used by the benchmark's own processes
	Steal  float64 // fraction that the hypervisor gave to other guests; see CPUTimes.StealSince
	Top    string  `json:",omitempty"` // name of the other process with the highest CPU usage
	// Blind is set if the CPU times could not be read.
	Blind bool `json:",omitempty"`
	// Throttled is the percentage of periods in which the CPU quota of the benchmark's cgroup was exhausted.
	Throttled float64 `json:",omitempty"`
	// Pauses and DiskStalls ended in the span, and may have begun before it.
	Pauses, DiskStalls []Span `json:",omitempty"`
}

// Meter collects samples. It is safe for concurrent use. A nil *Meter has no samples.
type Meter struct {
	stop    func()
	exited  atomic.Bool // of the monitoring process
	mu      sync.Mutex
	samples Window
	claims  int // calls of ClaimAll that are in effect
}

// Start starts the process that monitors the host. The current process and its descendants are excluded from
// Sample.Others. Start returns nil if executable is not raftmark or fails to start.
func Start(executable string) *Meter {
	image, err := program.Image(executable)
	if err != nil {
		return nil
	}
	info, err := buildinfo.ReadFile(image)
	if err != nil || info.Path != "github.com/raftmark/raftmark/cmd/raftmark" {
		return nil
	}
	return start(exec.Command(executable, program.HostWatch))
}

// StartOwn calls Start with the current executable, for a caller that needs only pauses, disk stalls, steal and
// throttling. It returns nil on a system that reports none of them.
func StartOwn() *Meter {
	if !seesKernel {
		return nil
	}
	own, _ := program.Own() // on error the path is empty, and Start returns nil
	return Start(own)
}

func start(cmd *exec.Cmd) *Meter {
	_, out, err := child.Pipes(cmd)
	if err != nil {
		return nil
	}

	// Wait for the first line, so that the process does not start up during the measurement.
	output := bufio.NewReader(out)
	_ = out.SetReadDeadline(time.Now().Add(startupMax))
	_, _ = output.Peek(1) // a lasting error stops the decoder too
	_ = out.SetReadDeadline(time.Time{})

	done := make(chan struct{})
	m := &Meter{stop: func() { _ = cmd.Process.Kill(); <-done }}
	go func() {
		defer close(done)
		for lines := json.NewDecoder(output); ; {
			var s Sample
			if lines.Decode(&s) != nil {
				break
			}
			m.Add(s)
		}
		m.exited.Store(true)
		_, _ = out.Close(), cmd.Wait() // the samples stay valid, whatever the exit status
	}()
	return m
}

// Add appends samples, which must be later than all earlier ones.
func (m *Meter) Add(samples ...Sample) {
	m.mu.Lock()
	defer m.mu.Unlock()

	for _, s := range samples {
		if m.claims > 0 {
			s.Own += s.Others
			s.Others = 0
			s.Top = ""
		}
		m.samples = append(m.samples, s)
	}
}

// ClaimAll counts all processes as the benchmark's own, until release is called. It is for a system whose processes
// cannot be distinguished from others: omitting the time in which they are busy would hide the system's own pauses.
func (m *Meter) ClaimAll() (release func()) {
	if m == nil {
		return func() {}
	}

	addClaims := func(n int) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.claims += n
	}
	addClaims(1)
	return sync.OnceFunc(func() { addClaims(-1) })
}

// Stop kills the monitoring process.
func (m *Meter) Stop() {
	if m != nil {
		m.stop()
	}
}

// Last returns the latest samples that together cover d, or nil if there are too few.
func (m *Meter) Last(d time.Duration) Window {
	all := m.Between(0, math.MaxInt64)
	for i := len(all) - 1; i >= 0; i-- {
		if all[len(all)-1].To-all[i].From >= d {
			return all[i:]
		}
	}
	return nil
}

// Between returns the samples received so far whose midpoint is in [from, to).
func (m *Meter) Between(from, to time.Duration) Window {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	index := func(t time.Duration) int {
		return sort.Search(len(m.samples), func(i int) bool { return m.samples[i].From+m.samples[i].Length()/2 >= t })
	}
	first := index(from)
	end := index(max(from, to))
	return m.samples[first:end:end]
}
