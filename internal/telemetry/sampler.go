package telemetry

import (
	"runtime"
	"runtime/metrics"
	"time"
)

const (
	// SampleEvery is the sampling interval for process pauses and the GC counter, which need no system call.
	SampleEvery = 25 * time.Millisecond
	// The other counters are read at these multiples of SampleEvery. Reading them takes a system call per thread or
	// socket, which is most of the cost of recording. In addition, the kernel updates the host's counters only every 10
	// ms.
	threadsEvery, socketsEvery, hostEvery = 2, 4, 8
	// pauseMin is how overdue a sample must be to count as a pause of the process.
	pauseMin = 5 * time.Millisecond
)

// counter samples a cumulative value, and records each increase as a [Mark].
type counter struct {
	kind  Kind
	every int
	read  func() (value uint64, ok bool)
	value uint64
	at    time.Duration
}

// sampler reads the counters while its recorder is active.
type sampler struct {
	*Recorder
	proc      *proc
	counters  []counter
	congested map[uint64]time.Duration // the last sample of [Congested]
}

// newSampler takes the first sample, and drops the counters that the platform does not provide.
func newSampler(r *Recorder) *sampler {
	p := openProc("/")
	s := &sampler{Recorder: r, proc: p}
	all := []counter{
		{kind: RunQueue, every: threadsEvery, read: p.runQueue}, {kind: CPUTime, every: threadsEvery, read: p.cpuTime},
		{kind: GC, every: 1, read: newGCReader()}, {kind: Throttled, every: threadsEvery, read: p.throttled},
		{kind: HostBusy, every: hostEvery, read: p.hostBusy}, {kind: Steal, every: hostEvery, read: p.steal},
		{kind: IOPressure, every: hostEvery, read: p.ioPressure},
	}

	if r.network != nil {
		s.congested = r.network.Congested()
		read := func() (uint64, bool) { return r.network.Retransmits(), true }
		all = append(all, counter{kind: Retransmits, every: socketsEvery, read: read})
	}

	p.findThreads()
	for _, c := range all {
		var ok bool
		if c.value, ok = c.read(); ok {
			c.at = r.now()
			s.counters = append(s.counters, c)
		}
	}
	return s
}

func (s *sampler) kinds() (kinds []Kind) {
	for _, c := range s.counters {
		kinds = append(kinds, c.kind)
	}
	return kinds
}

func (s *sampler) run() {
	defer s.proc.close()
	timer := time.NewTimer(SampleEvery)
	defer timer.Stop()

	for n, due := 1, s.now()+SampleEvery; ; n++ {
		select {
		case <-s.stop:
			return
		case <-timer.C:
		}

		now := s.now()
		if now-due >= pauseMin {
			s.Add(Pause, 0, Mark{At: due, Until: now})
			n += n % threadsEvery // read the threads' counters now: they show whether the process was waiting for a CPU
		}

		if n%hostEvery == 0 {
			if s.expire(now) {
				return
			}
			s.proc.findThreads()
			s.proc.findCgroups()
		}

		s.sample(n, now)
		due = now + SampleEvery
		timer.Reset(due - s.now())
	}
}

// sampleCongested records each peer's increase of [Congested] as an interval that ends now.
func (s *sampler) sampleCongested(now time.Duration) {
	before := s.congested
	s.congested = s.network.Congested()
	for peer, total := range s.congested {
		if more := total - before[peer]; more > 0 {
			s.Add(Congested, peer, Mark{Index: uint64(more), At: now - more, Until: now})
		}
	}
}

func (s *sampler) sample(n int, now time.Duration) {
	if s.network != nil && n%socketsEvery == 0 {
		s.sampleCongested(now)
	}

	for i := range s.counters {
		c := &s.counters[i]
		if n%c.every != 0 {
			continue
		}
		if value, ok := c.read(); ok {
			if value > c.value {
				s.Add(c.kind, 0, Mark{Index: value - c.value, At: c.at, Until: now})
			}
			c.value = value
			c.at = now
		}
	}
}

// newGCReader returns a function that reads the [GC] counter. The runtime updates the underlying metrics at the end of
// each GC cycle.
func newGCReader() func() (uint64, bool) {
	samples := []metrics.Sample{
		{Name: "/cpu/classes/gc/pause:cpu-seconds"}, {Name: "/cpu/classes/gc/mark/assist:cpu-seconds"},
		{Name: "/cpu/classes/gc/mark/dedicated:cpu-seconds"},
	}
	var cpuSeconds, total float64
	return func() (uint64, bool) {
		metrics.Read(samples)
		seconds := 0.0
		for _, s := range samples {
			if s.Value.Kind() != metrics.KindFloat64 {
				return 0, false
			}
			seconds += s.Value.Float64()
		}
		total, cpuSeconds = total+(seconds-cpuSeconds)/float64(runtime.GOMAXPROCS(0)), seconds // GOMAXPROCS may change
		return uint64(total * 1e9), true
	}
}
