package live

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result/outage"
	"github.com/raftmark/raftmark/loadgen"
)

// outageWindow is how long after a fault the meter looks for an outage. The window is extended while an outage is in
// progress.
const outageWindow = 5 * time.Second

// Without a fault, a gap between acknowledgements is an outage if a write waited in it for outageMin, and for
// outageFactor times the previous response time. Neither a sparse load nor a distant cluster has such gaps.
const (
	outageMin    = 100 * time.Millisecond
	outageFactor = 5
)

// noFault names the mark of an outage that no injected fault explains.
const noFault = "none injected"

// attemptsMax is the number of writes that the meter keeps after a fault. A load with more resolves any outage.
const attemptsMax = 4096

// sample summarizes the operations that completed in the interval (At-Width, At]. The percentiles are response times of
// the acknowledged operations, and are 0 if there were none.
type sample struct {
	At      float64 `json:"at"`
	Width   float64 `json:"width"`
	PerS    float64 `json:"perS"`
	Unacked int64   `json:"unacked,omitempty"`
	P50Us   int64   `json:"p50"`
	P99Us   int64   `json:"p99"`
}

// faultMark records a fault and its outage, the longest gap between acknowledged writes around the fault.
type faultMark struct {
	At   float64 `json:"at"`
	Name string  `json:"name"`
	// From and To bound the outage. They are equal if there was no load.
	From float64 `json:"from"`
	To   float64 `json:"to"`
	// Open is set while the outage can still grow. AtLeast is set if the measurement ended during the outage.
	Open    bool `json:"open,omitempty"`
	AtLeast bool `json:"atLeast,omitempty"`
	// AtMost is set if the load was too sparse to resolve the outage.
	AtMost bool `json:"atMost,omitempty"`
}

// meter measures throughput, latency and outages. Its lock is separate from the board's, and is never held during I/O.
type meter struct {
	mu       sync.Mutex
	running  bool
	writes   bool          // the load has writes, so reads do not end an outage
	from     time.Duration // start of the current sample
	lastAck  time.Duration
	unacked  int64
	response *hdrhistogram.Histogram
	faults   []faultMark

	lastResponse time.Duration // of the last acknowledgement; 0 before the first
	waiting      bool          // a write has completed since the last acknowledgement
	waitingFrom  time.Duration // the earliest start of such a write

	attempts     []outage.Attempt // since the open fault
	attemptsFrom time.Duration    // the last acknowledgement before that fault
}

func newMeter() *meter {
	return &meter{
		response: hdrhistogram.New(1, loadgen.HistogramMax.Microseconds(), 2),
		attempts: make([]outage.Attempt, 0, attemptsMax),
	}
}

// Record implements loadgen.Recorder.
func (b *Board) Record(op *loadgen.Op) { b.meter.record(op, b.now()) }

// Measure periodically adds the throughput and latency of the recorded operations to the charts, until stop is called.
func (b *Board) Measure() (stop func()) {
	b.meter.setRunning(true, b.now())
	stopSampling := every(sampleEvery, func(context.Context) {
		point := b.meter.sample(b.now())
		b.change(func(s *state) { s.Samples = keep(s.Samples, point, samplesMax) })
	})
	return func() {
		stopSampling()
		b.meter.setRunning(false, b.now())
	}
}

// Fault marks the start of a fault on the timeline, and measures its outage.
func (b *Board) Fault(name string) { b.meter.fault(name, b.now()) }

func (m *meter) record(op *loadgen.Op, now time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.writes = m.writes || op.Kind.Writes()
	if !m.writes || op.Kind.Writes() {
		m.detectOutage(op, now)
	}
	m.noteAttempt(op, now)
	if op.Outcome != loadgen.OK {
		m.unacked++
		return
	}

	_ = m.response.RecordValue(min(max(time.Microsecond, op.Done-op.Intended), loadgen.HistogramMax).Microseconds())
	if m.writes && !op.Kind.Writes() {
		return
	}
	if f := m.open(); f != nil {
		f.extend(m.lastAck, now)
		f.Open = f.Name != noFault && now.Seconds() < f.At+outageWindow.Seconds()
		if !f.Open {
			m.markCoarse(f, now)
		}
	}
	m.lastAck = max(m.lastAck, now)
	m.lastResponse = max(time.Microsecond, op.Done-op.Intended)
	m.waiting = false
}

// detectOutage opens a mark if op shows an outage while no fault is open. The next acknowledgement closes it.
func (m *meter) detectOutage(op *loadgen.Op, now time.Duration) {
	if start := max(m.lastAck, now-(op.Done-op.Intended)); !m.waiting || start < m.waitingFrom {
		m.waitingFrom = start
	}
	m.waiting = true

	long := now-m.waitingFrom >= max(outageMin, outageFactor*m.lastResponse)
	if long && m.running && m.lastResponse > 0 && m.open() == nil {
		m.begin(noFault, m.lastAck)
		m.attempts = append(m.attempts, outage.Attempt{Start: m.waitingFrom, Ack: outage.Unacknowledged})
	}
}

// noteAttempt keeps an operation whose success would end the outage of the open fault.
func (m *meter) noteAttempt(op *loadgen.Op, now time.Duration) {
	if m.open() == nil || len(m.attempts) == attemptsMax || (m.writes && !op.Kind.Writes()) {
		return
	}

	a := outage.Attempt{Start: now - (op.Done - op.Intended), Ack: outage.Unacknowledged}
	if op.Outcome == loadgen.OK {
		a.Ack = now
	}
	m.attempts = append(m.attempts, a)
}

// markCoarse sets AtMost in the latest fault.
func (m *meter) markCoarse(f *faultMark, now time.Duration) {
	f.AtMost = !f.AtLeast && len(m.attempts) < attemptsMax &&
		outage.Coarse(1000*outage.Observed(m.attempts, m.attemptsFrom, now).Seconds(), 1000*(f.To-f.From))
}

// open returns the fault whose outage is being measured, or nil.
func (m *meter) open() *faultMark {
	if n := len(m.faults); n > 0 && m.faults[n-1].Open {
		return &m.faults[n-1]
	}
	return nil
}

// extend records a gap between acknowledgements as the outage if it is the longest so far, and reports whether it did.
func (f *faultMark) extend(from, to time.Duration) bool {
	longest := (to - from).Seconds() > f.To-f.From
	if longest {
		f.From, f.To = from.Seconds(), to.Seconds()
	}
	return longest
}

// close stops measuring the current fault's outage.
func (m *meter) close(now time.Duration) {
	if f := m.open(); f != nil {
		f.Open, f.AtLeast = false, f.extend(m.lastAck, now)
		m.markCoarse(f, now)
	}
}

func (m *meter) fault(name string, now time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.close(now)
	m.begin(name, now)
}

// begin adds a mark, and starts to measure its outage.
func (m *meter) begin(name string, now time.Duration) {
	m.attempts = m.attempts[:0]
	m.attemptsFrom = m.lastAck

	at := now.Seconds()
	m.faults = keep(m.faults, faultMark{At: at, Name: name, From: at, To: at, Open: m.running}, listMax)
}

func (m *meter) setRunning(running bool, now time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.close(now)
	m.running = running
	m.from = now
	m.lastAck = now
	m.lastResponse = 0
	m.waiting = false
	m.unacked = 0
	m.writes = false
	m.response.Reset()
}

func (m *meter) loaded() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.running
}

// outages returns the faults with their outages. An outage in progress is measured up to now.
func (m *meter) outages(now time.Duration) []faultMark {
	m.mu.Lock()
	defer m.mu.Unlock()
	faults := slices.Clone(m.faults)
	if m.open() != nil {
		f := &faults[len(faults)-1]
		f.AtLeast = f.extend(m.lastAck, now)
		m.markCoarse(f, now)
	}
	return faults
}

func (m *meter) sample(now time.Duration) sample {
	m.mu.Lock()
	defer m.mu.Unlock()

	width := max(now-m.from, time.Microsecond).Seconds()
	s := sample{
		At:      now.Seconds(),
		Width:   width,
		PerS:    float64(m.response.TotalCount()) / width,
		Unacked: m.unacked,
		P50Us:   m.response.ValueAtQuantile(50),
		P99Us:   m.response.ValueAtQuantile(99),
	}

	m.from = now
	m.unacked = 0
	m.response.Reset()
	return s
}
