package hostwatch

import (
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/host/program"
)

// interval is the duration of each sleep, which determines the resolution of pause measurements.
const interval = time.Millisecond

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
	Host   Host    `json:",omitzero"`
	CPUs   int     // number of CPUs that the benchmark may use
	Others float64 // fraction of the allowed CPUs that other processes used
	Own    float64 // fraction used by the benchmark's own processes
	Steal  float64 // fraction that the hypervisor gave to other guests; see CPUTimes.StealSince
	Top    string  `json:",omitempty"` // name of the other process with the highest CPU usage
	// Received and Sent are the bytes on the network interface of [Options.Address].
	Received, Sent uint64 `json:",omitempty"`
	// Blind is set if the CPU times could not be read, or not be attributed; see [Options.Neighbors].
	Blind bool `json:",omitempty"`
	// Throttled is the percentage of periods in which the CPU quota of the benchmark's cgroup was exhausted.
	Throttled float64 `json:",omitempty"`
	// Pauses and DiskStalls ended in the span, and may have begun before it.
	Pauses, DiskStalls []Span `json:",omitempty"`
}

// Meter collects the samples of one or more hosts, on this host's clock. It is safe for concurrent use. A nil *Meter
// has no samples.
type Meter struct {
	mu     sync.Mutex
	hosts  []*watched // in the order of Host.Node
	stops  []func()
	claims int // calls of ClaimAll that are in effect
}

// watched holds the samples of one host.
type watched struct {
	Host
	samples Window
	ended   bool // one of its sources has ended, or did not start
}

// Start starts the process that monitors this host. The current process and its descendants are excluded from
// Sample.Others. Start returns nil if executable is not raftmark or fails to start.
func Start(executable string) *Meter {
	m := &Meter{}
	if !m.Follow(Host{}, Local(executable, Options{})) {
		return nil
	}
	return m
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

// Follow adds the samples of a source to those of a host, and reports whether the source has started.
func (m *Meter) Follow(h Host, source Source) bool {
	stop, ok := source(func(s Sample) {
		s.Host = h
		m.Add(s)
	}, func() { m.markEnded(h) })
	if !ok {
		m.markEnded(h)
		return false
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.stops = append(m.stops, stop)
	return true
}

func (m *Meter) markEnded(h Host) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.of(h).ended = true
}

// of returns the record of a host, which it adds if necessary. The caller holds the lock.
func (m *Meter) of(h Host) *watched {
	i, found := slices.BinarySearchFunc(m.hosts, h.Node, func(w *watched, node int) int { return w.Node - node })
	if !found {
		m.hosts = slices.Insert(m.hosts, i, &watched{Host: h})
	}
	return m.hosts[i]
}

// Add appends samples, which must be later than all earlier ones of their host.
func (m *Meter) Add(samples ...Sample) {
	m.mu.Lock()
	defer m.mu.Unlock()

	for _, s := range samples {
		if m.claims > 0 {
			s.Own += s.Others
			s.Others = 0
			s.Top = ""
		}
		host := m.of(s.Host)
		host.samples = append(host.samples, s)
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

// Stop ends the monitoring of all hosts.
func (m *Meter) Stop() {
	if m == nil {
		return
	}

	m.mu.Lock()
	stops := m.stops
	m.mu.Unlock()
	for _, stop := range stops {
		stop()
	}
}

// snapshot returns the records of all hosts as they are now.
func (m *Meter) snapshot() (all []watched) {
	if m == nil {
		return nil
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	for _, host := range m.hosts {
		all = append(all, *host)
	}
	return all
}

// Latest returns the last sample of each host.
func (m *Meter) Latest() (w Window) {
	for _, host := range m.snapshot() {
		if n := len(host.samples); n > 0 {
			w = append(w, host.samples[n-1])
		}
	}
	return w
}

// WatchedUntil returns the time up to which all hosts have delivered their samples. ok is false if there are none.
func (m *Meter) WatchedUntil() (until time.Duration, ok bool) {
	for _, s := range m.Latest() {
		if !ok || s.To < until {
			until, ok = s.To, true
		}
	}
	return until, ok
}

// Between returns the samples received so far whose midpoint is in [from, to).
func (m *Meter) Between(from, to time.Duration) (w Window) {
	for _, host := range m.snapshot() {
		all := host.samples
		index := func(t time.Duration) int {
			return sort.Search(len(all), func(i int) bool { return all[i].From+all[i].Length()/2 >= t })
		}
		w = append(w, all[index(from):index(max(from, to))]...)
	}
	return w
}
