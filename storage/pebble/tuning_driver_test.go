package pebble

import (
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
)

// driveMode selects how a driver issues appends and waits for them. A driver appends groups of entries, each of which
// stands for one raft.Ready.
type driveMode int

const (
	// driveMerged appends all queued groups in one call, and waits for the sync before it appends again, as raft/replica
	// does.
	driveMerged driveMode = iota
	// drivePipelined appends all queued groups even while a sync is in flight. Another goroutine waits for the syncs.
	drivePipelined
	// drivePerEntry is like drivePipelined, but with one append per entry.
	drivePerEntry
)

// driver appends groups of entries to the log of a measurement, on its own goroutines.
//
//	put ──► queue ──► writer: Append ──► waiter: wait ──► latencies
type driver struct {
	m      *measurement
	mode   driveMode
	tokens chan struct{} // holds one token per group in flight; nil means no limit

	mu           sync.Mutex
	queueChanged *sync.Cond
	queue        []group
	finishing    bool

	waits     chan pendingAppends
	done      chan error
	latencies []time.Duration // valid only after finish has returned
}

// group represents the entries of one raft.Ready.
type group struct {
	arrivalTime time.Time
	span        *raft.Span
}

// pendingAppends holds appended groups, and the functions that wait for their syncs.
type pendingAppends struct {
	groups []group
	waits  []func() error
}

func newDriver(m *measurement, mode driveMode, depth int) *driver {
	d := &driver{m: m, mode: mode, waits: make(chan pendingAppends, 512), done: make(chan error, 1)}
	if depth > 0 {
		d.tokens = make(chan struct{}, depth)
	}
	d.queueChanged = sync.NewCond(&d.mu)
	go d.wait()
	go d.write()
	return d
}

// put queues the span s as one group. The group's latency is measured from arrivalTime.
func (d *driver) put(arrivalTime time.Time, s *raft.Span) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.queue = append(d.queue, group{arrivalTime, s})
	d.queueChanged.Signal()
}

// write appends the queued groups until finish is called. It passes append errors on to finish.
func (d *driver) write() {
	defer close(d.waits)
	for {
		d.mu.Lock()
		for len(d.queue) == 0 && !d.finishing {
			d.queueChanged.Wait()
		}

		groups := d.queue
		d.queue = nil
		d.mu.Unlock()
		if len(groups) == 0 {
			return
		}

		w, err := d.append(groups)
		if err == nil && d.mode == driveMerged {
			err = w.waits[0]()
			w.waits = nil
		}
		if err != nil {
			w.waits = []func() error{func() error { return err }}
		}
		d.waits <- w
	}
}

func (d *driver) append(groups []group) (pendingAppends, error) {
	w := pendingAppends{groups: groups}
	var spans []raft.Span
	for _, g := range groups {
		if d.mode != drivePerEntry {
			spans = append(spans, *g.span)
			continue
		}
		for _, e := range g.span.Entries {
			wait, err := d.m.append([]raft.Span{{Entries: []raft.Entry{e}}})
			if err != nil {
				return w, err
			}
			w.waits = append(w.waits, wait)
		}
	}

	if d.mode == drivePerEntry {
		return w, nil
	}
	wait, err := d.m.append(spans)
	w.waits = append(w.waits, wait)
	return w, err
}

// wait waits for the appends in order, and records the latency of each group.
func (d *driver) wait() {
	var err error
	for w := range d.waits {
		for _, wait := range w.waits {
			err = errors.Join(err, wait())
		}
		now := time.Now()
		for _, g := range w.groups {
			d.latencies = append(d.latencies, now.Sub(g.arrivalTime))
			if d.tokens != nil {
				<-d.tokens
			}
		}
	}
	d.done <- err
}

// finish waits for all queued groups to complete, and returns their errors.
func (d *driver) finish() error {
	d.mu.Lock()
	d.finishing = true
	d.queueChanged.Signal()
	d.mu.Unlock()
	return <-d.done
}

// pacedRate is the number of entries per second that measurePacedAppends submits. It is about half of the maximum rate
// with one sync per entry.
const pacedRate = 2500

// measurePacedAppends submits single entries with Poisson arrivals, as many independent clients would. It measures the
// latency of each entry from its scheduled arrival time.
func (m *measurement) measurePacedAppends() error {
	s := makeSpan(1, smallEntryBytes)
	d := newDriver(m, m.mode, 0)
	rng := rand.New(rand.NewPCG(1, 1))
	phaseUsage := m.start()
	for arrival := phaseUsage.startTime; arrival.Sub(phaseUsage.startTime) < m.phaseDuration; {
		arrival = arrival.Add(time.Duration(rng.ExpFloat64() / pacedRate * float64(time.Second)))
		time.Sleep(time.Until(arrival))
		d.put(arrival, &s)
	}
	if err := d.finish(); err != nil {
		return err
	}
	phaseUsage = m.since(phaseUsage)
	m.metrics["paced.p50"], m.metrics["paced.p99"] = quantiles(d.latencies)
	m.metrics["paced.cpu"] = micros(phaseUsage.cpu) / float64(len(d.latencies))
	return nil
}

// measurePipelinedAppends keeps pipelineDepth groups in flight, and compacts the log as a replica does.
func (m *measurement) measurePipelinedAppends() error {
	s := makeSpan(batchEntries, batchEntryBytes)
	d := newDriver(m, m.mode, pipelineDepth)
	phaseUsage := m.start()
	bytes := 0
	for ; bytes < m.pipelineBytes && time.Since(phaseUsage.startTime) < m.pipelineTimeout; bytes += len(s.Encoded) {
		d.tokens <- struct{}{}
		d.put(time.Now(), &s)
	}
	if err := d.finish(); err != nil {
		return err
	}

	elapsed := time.Since(phaseUsage.startTime)
	if err := m.waitForFlushes(); err != nil {
		return err
	}

	phaseUsage = m.since(phaseUsage)
	entries := float64(bytes) / float64(len(s.Encoded)) * batchEntries
	m.metrics["pipeline.p50"], m.metrics["pipeline.p99"] = quantiles(d.latencies)
	m.metrics["pipeline.rate"] = entries / elapsed.Seconds() / 1e3
	m.metrics["pipeline.cpu"] = micros(phaseUsage.cpu) / entries
	m.metrics["pipeline.wal"] = float64(phaseUsage.wal) / float64(bytes)
	m.metrics["pipeline.tables"] = float64(phaseUsage.tables) / float64(bytes)
	m.metrics["pipeline.other"] = float64(phaseUsage.other) / float64(bytes)
	m.metrics["pipeline.syncs"] = float64(phaseUsage.syncs) / entries * batchEntries
	return nil
}

// waitForFlushes waits until Pebble has flushed all full memtables, so that repeated measurements count the same number
// of written bytes.
func (m *measurement) waitForFlushes() error {
	for deadline := time.Now().Add(time.Minute); m.log.db.Metrics().MemTable.Count > 1; time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			return errors.New("timed out waiting for the memtables to be flushed")
		}
	}
	return nil
}

// applyWithSync returns a tuning that calls Pebble's Apply with Sync on the appending goroutine.
func applyWithSync() (tuning, func()) {
	return tuning{submit: func(db *pebble.DB, batch *pebble.Batch) (func() error, error) {
		err := errors.Join(db.Apply(batch, pebble.Sync), batch.Close())
		return func() error { return nil }, err
	}}, func() {}
}

// spansBytes returns the total encoded size of spans.
func spansBytes(spans []raft.Span) (bytes int) {
	for _, s := range spans {
		bytes += len(s.Encoded)
		if s.Encoded == nil {
			bytes += len(raft.AppendEntries(nil, s.Entries))
		}
	}
	return bytes
}

// compactWhenDue compacts the log once it has grown by compactBytes. Like a replica, it keeps the newest entries.
func (m *measurement) compactWhenDue() error {
	if m.bytesSinceCompaction < m.compactBytes {
		return nil
	}
	m.bytesSinceCompaction = 0
	compactionPoint := raft.EntryID{Term: 1, Index: m.last.Index - min(keptEntries, m.last.Index)}
	return m.log.Compact(raft.Snapshot{Last: compactionPoint})
}
