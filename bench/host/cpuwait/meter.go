package cpuwait

import (
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

const (
	// An interval lasts intervalMin, or intervalPerThread for each thread. Reading then takes about 1% of a CPU.
	intervalMin       = 20 * time.Millisecond
	intervalPerThread = 300 * time.Microsecond
	// findEvery is how often the meter looks for new processes and threads.
	findEvery = time.Second
)

// Meter records how long the threads of some processes wait for a CPU. It is not safe for concurrent use. A nil *Meter
// watches nothing.
type Meter struct {
	History // must not be read during a Watch

	clock   clock.Clock
	proc    string
	pids    func() []int
	threads threads
	tooMany bool // some threads are missing
	foundAt time.Duration
	readAt  time.Duration
}

// New returns a meter that reads the directory proc, which is normally /proc. It calls pids from any goroutine, to
// learn the current processes. The caller must call Close.
func New(clk clock.Clock, proc string, pids func() []int) *Meter {
	return &Meter{clock: clk, proc: proc, pids: pids, threads: threads{}, foundAt: -findEvery}
}

// Watch records the waits until stop is called.
func (m *Meter) Watch() (stop func()) {
	if m == nil {
		return func() {}
	}

	m.read() // discards the waits since the last Watch
	stopped := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for {
			select {
			case <-time.After(max(intervalMin, time.Duration(len(m.threads))*intervalPerThread)):
				m.record()
			case <-stopped:
				m.record()
				return
			}
		}
	})

	return func() {
		close(stopped)
		watching.Wait()
	}
}

// Close releases the files. The history remains.
func (m *Meter) Close() {
	if m != nil {
		m.threads.close()
	}
}

// record adds the interval since the last read. If the waits are unknown, the history has a gap instead.
func (m *Meter) record() {
	from := m.readAt
	if w, ok := m.read(); ok {
		m.add(interval{from: from, to: m.readAt, waits: w})
	}
}

func (m *Meter) read() (w waits, ok bool) {
	if now := m.clock.Now(); now-m.foundAt >= findEvery {
		m.tooMany = !m.threads.find(m.proc, m.pids())
		m.foundAt = now
	}

	m.readAt = m.clock.Now() // the counters then include all waits that had ended by that time
	w, ok = m.threads.read()
	return w, ok && !m.tooMany
}
