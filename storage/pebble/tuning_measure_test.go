package pebble

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// load sets the amount of work in one measurement of an arm (a variant of the log in the tuning benchmark).
type load struct {
	phaseDuration   time.Duration // applies to all phases except the pipelined one
	pipelineBytes   int           // the pipelined phase stops after this many bytes, or after pipelineTimeout
	pipelineTimeout time.Duration
	compactBytes    int  // the log is compacted each time it has grown by this much
	prime           bool // whether to prefill the WAL files
}

// sample maps metric names to their values in one measurement of an arm. timeColumns and resourceColumns list the
// reported metrics.
type sample map[string]float64

// Workload parameters: the sizes of small and batched appends, the number of appends in flight, and the number of
// entries that a log compaction keeps.
const (
	smallEntryBytes = 128
	batchEntryBytes = 256
	batchEntries    = 64
	pipelineDepth   = 8
	keptEntries     = 4096
)

// measurement is the state of one arm while it is measured.
type measurement struct {
	load
	arm
	disk *countingFS
	log  *Log
	last raft.EntryID
	hs   raft.HardState

	bytesSinceCompaction int
	metrics              sample
}

// measure opens a log with the configuration a in dir on fs, and runs all phases of the workload.
func measure(a arm, workload load, dir string, fs vfs.FS) (_ sample, err error) {
	m := &measurement{
		load:    workload,
		arm:     a,
		disk:    &countingFS{FS: fs},
		hs:      raft.HardState{Term: 1, Vote: 1},
		metrics: sample{},
	}

	o := storage.Options{Dir: filepath.Join(dir, "node"), Cluster: "bench", Node: 1}
	if !workload.prime {
		disableWALPrefill(&o)
	}
	if a.options != nil {
		a.options(&o)
	}
	if a.disk != nil {
		a.disk(m.disk)
	}

	t := tuning{}
	if a.tune != nil {
		var cleanup func()
		t, cleanup = a.tune()
		defer cleanup()
	}

	openUsage := m.start()
	if m.log, err = open(o.WithDefaults(), m.disk, t, nil); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, m.log.Close()) }()

	if _, err := m.log.Load(); err != nil {
		return nil, err
	}
	openUsage = m.since(openUsage)
	m.metrics["open.took"] = micros(openUsage.elapsed) / 1e3
	for _, phase := range []func() error{m.measureSmallAppends, m.measureBatchAppends, m.measurePacedAppends,
		m.measurePipelinedAppends} {
		if err := phase(); err != nil {
			return nil, err
		}
	}
	return m.metrics, nil
}

// makeSpan returns a span whose entries are half random bytes and half zeros, so that it compresses to half its size.
func makeSpan(entries, size int) raft.Span {
	rng := rand.NewChaCha8([32]byte{1})
	s := raft.Span{Entries: make([]raft.Entry, entries)}
	for i := range s.Entries {
		data := make([]byte, size)
		_, _ = rng.Read(data[:size/2])
		s.Entries[i] = raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: data}
	}
	s.Encoded = raft.AppendEntries(nil, s.Entries)
	return s
}

// append appends the spans to the log, together with a hard state whose commit index advances each time.
func (m *measurement) append(spans []raft.Span) (wait func() error, err error) {
	if err := m.compactWhenDue(); err != nil {
		return nil, err
	}
	m.hs.Commit = m.last.Index
	for i := range spans {
		spans[i].Prev = m.last
		m.last = spans[i].Last()
	}
	m.bytesSinceCompaction += spansBytes(spans)
	return m.log.Append(&m.hs, spans)
}

// measureSmallAppends measures a single writer that appends one small entry at a time.
func (m *measurement) measureSmallAppends() error {
	s := makeSpan(1, smallEntryBytes)
	return m.measureSingleWriter("small", &s)
}

// measureBatchAppends measures a single writer that appends batchEntries entries at a time.
func (m *measurement) measureBatchAppends() error {
	s := makeSpan(batchEntries, batchEntryBytes)
	return m.measureSingleWriter("batch", &s)
}

// measureSingleWriter appends s repeatedly, and waits for each append before it starts the next.
func (m *measurement) measureSingleWriter(name string, s *raft.Span) error {
	phaseUsage := m.start()
	latencies := make([]time.Duration, 0, 1<<16)
	for deadline := phaseUsage.startTime.Add(m.phaseDuration); ; {
		appendStart := time.Now()
		if !appendStart.Before(deadline) && len(latencies) > 0 {
			break
		}
		wait, err := m.append([]raft.Span{*s})
		if err == nil {
			err = wait()
		}
		if err != nil {
			return err
		}
		latencies = append(latencies, time.Since(appendStart))
	}

	phaseUsage = m.since(phaseUsage)
	n := float64(len(latencies))
	m.metrics[name+".p50"], m.metrics[name+".p99"] = quantiles(latencies)
	m.metrics[name+".sync"], _ = quantiles(phaseUsage.syncDurations)
	m.metrics[name+".cpu"] = micros(phaseUsage.cpu) / n
	m.metrics[name+".allocs"] = float64(phaseUsage.mallocs) / n
	m.metrics[name+".wal"] = float64(phaseUsage.wal) / (n * float64(len(s.Encoded)))
	return nil
}

// usage holds the resource counters of the process and the disk. measurement.start returns their current values, and
// measurement.since returns their increase.
type usage struct {
	diskCounts
	startTime time.Time
	elapsed   time.Duration
	cpu       time.Duration
	mallocs   uint64
}

func (m *measurement) start() usage {
	m.disk.take()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return usage{startTime: time.Now(), cpu: processCPU(), mallocs: memory.Mallocs}
}

func (m *measurement) since(u usage) usage {
	elapsed := time.Since(u.startTime)
	cpu := processCPU()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return usage{
		diskCounts: m.disk.take(),
		startTime:  u.startTime,
		elapsed:    elapsed,
		cpu:        cpu - u.cpu,
		mallocs:    memory.Mallocs - u.mallocs,
	}
}

// processCPU returns the CPU time that this process has used.
func processCPU() time.Duration {
	var u unix.Rusage
	err := unix.Getrusage(unix.RUSAGE_SELF, &u)
	invariant.Check(err == nil, "getrusage: %v", err)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

// quantiles returns the median and the 99th percentile, in microseconds.
func quantiles(durations []time.Duration) (p50, p99 float64) {
	if len(durations) == 0 {
		return 0, 0
	}
	slices.Sort(durations)
	return micros(durations[len(durations)/2]), micros(durations[min(len(durations)-1, len(durations)*99/100)])
}

// median returns the median, minimum and maximum of values.
func median(values []float64) (mid, minimum, maximum float64) {
	s := slices.SortedFunc(slices.Values(values), cmp.Compare[float64])
	n := len(s)
	return (s[(n-1)/2] + s[n/2]) / 2, s[0], s[n-1]
}
