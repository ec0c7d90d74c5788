package hostwatch

import (
	"debug/buildinfo"
	"encoding/json"
	"math"
	"os/exec"
	"sort"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/internal/program"
)

// interval is the length of one sleep, and so the resolution of a pause.
const interval = time.Millisecond

// Span is the interval [From, To) on the host's monotonic clock.
type Span struct{ From, To time.Duration }

// Length returns the duration of the span.
func (s Span) Length() time.Duration { return s.To - s.From }

// Sample describes the host during a span.
type Sample struct {
	Span
	Others float64 // the fraction of all CPUs that other processes used
	Own    float64 // the fraction that the measurement's own processes used
	Top    string  `json:",omitempty"` // the name of the other process that used the most
	Pauses []Span  `json:",omitempty"`
}

// Meter collects samples. It is safe for concurrent use. The nil Meter has none.
type Meter struct {
	stop    func()
	mu      sync.Mutex
	samples Window
}

// Start starts the process that watches the host. This process and its descendants do not count as other processes. It
// returns nil if executable is not raftmark, or does not start.
func Start(executable string) *Meter {
	info, err := buildinfo.ReadFile(executable)
	if err != nil || info.Path != "github.com/raftmark/raftmark/cmd/raftmark" {
		return nil
	}
	return start(exec.Command(executable, program.HostWatch))
}

func start(cmd *exec.Cmd) *Meter {
	_, out, err := child.Pipes(cmd)
	if err != nil {
		return nil
	}
	done := make(chan struct{})
	m := &Meter{stop: func() { _ = cmd.Process.Kill(); <-done }}
	go func() {
		defer close(done)
		for lines := json.NewDecoder(out); ; {
			var s Sample
			if lines.Decode(&s) != nil {
				break
			}
			m.Add(s)
		}
		_, _ = out.Close(), cmd.Wait() // the samples stay valid, whatever the exit status
	}()
	return m
}

// Add appends samples, which must be later than all earlier ones.
func (m *Meter) Add(samples ...Sample) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.samples = append(m.samples, samples...)
}

// Stop kills the process that Start started.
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
	first, end := index(from), index(max(from, to))
	return m.samples[first:end:end]
}
