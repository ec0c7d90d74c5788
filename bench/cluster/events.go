package cluster

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// eventLineBytesMax is the maximum line length in an event file.
const eventLineBytesMax = 64 << 10

// TimedEvent is an event whose time is converted to this host's clock.
type TimedEvent struct {
	Event server.EventRecord
	// ClockBound is the maximum error of the conversion; 0 for a node on this host.
	ClockBound time.Duration
}

// Events is like [Cluster.TimedEvents], without the error bounds.
func (c *Cluster) Events() ([]server.EventRecord, error) {
	timed, err := c.TimedEvents()
	var all []server.EventRecord
	for _, e := range timed {
		all = append(all, e.Event)
	}
	return all, err
}

// TimedEvents returns the events that the nodes have recorded so far, sorted by time. It skips lines that were
// truncated because a node was killed.
func (c *Cluster) TimedEvents() ([]TimedEvent, error) {
	var all []TimedEvent
	c.mu.Lock()
	nodes := slices.Concat(c.nodes, c.gone)
	c.mu.Unlock()
	for _, n := range nodes {
		events, err := n.events()
		if err != nil {
			return nil, fmt.Errorf("read events of node %d: %w", n.id, err)
		}
		all = append(all, events...)
	}
	slices.SortStableFunc(all, func(a, b TimedEvent) int { return cmp.Compare(a.Event.TimeNs, b.Event.TimeNs) })
	return all, nil
}

// events returns the node's recorded events, on this host's clock.
func (n *Node) events() ([]TimedEvent, error) {
	m := n.cluster.options.machines()
	if m == nil {
		file, err := os.Open(filepath.Join(n.DataDir(), server.EventsFile))
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }()
		return readEvents(file)
	}
	events, _, err := n.eventsBy(m.Clock(n.id))
	return events, err
}

// eventsBy returns the events of a remote node and the size of its event file. clock converts timestamps from the host
// on which the node last ran.
func (n *Node) eventsBy(clock func(at time.Duration) (here, bound time.Duration)) ([]TimedEvent, int, error) {
	text, err := n.cluster.options.machines().Read(n.id, path.Join(n.DataDir(), server.EventsFile))
	n.mu.Lock()
	earlier := n.earlier
	from := n.earlierBytes
	n.mu.Unlock()
	if errors.Is(err, fs.ErrNotExist) {
		return earlier, from, nil
	}
	if err != nil {
		return nil, 0, err
	}
	events, err := readEvents(bytes.NewReader(text[min(from, len(text)):]))
	convert(events, clock)
	return slices.Concat(earlier, events), len(text), err
}

// exactIntervalMax is the longest interval between two events of a node that clock conversion preserves exactly.
// Converting each timestamp separately adds independent errors, so a leader could appear to commit before its election.
// For longer intervals, that error is relatively small.
const exactIntervalMax = 100 * time.Millisecond

// convert translates a node's events to this host's clock. here converts a single time.
func convert(events []TimedEvent, here func(time.Duration) (at, bound time.Duration)) {
	var before, was time.Duration // time of the previous event, on the remote and the local clock
	for i := range events {
		there := time.Duration(events[i].Event.TimeNs)
		at, bound := here(there)
		if apart := there - before; i > 0 && apart >= 0 && apart <= exactIntervalMax {
			bound += (was + apart - at).Abs()
			at = was + apart
		}
		events[i].Event.TimeNs, events[i].ClockBound = int64(at), bound
		before = there
		was = at
	}
}

// convertStages translates a node's traces of sampled entries to this host's clock. It converts each entry separately,
// because clock drift over a run exceeds the error of a single conversion.
func convertStages(a *server.StagesAnswer, here func(time.Duration) (at, bound time.Duration)) {
	there := time.Duration(a.StartedNs)
	started, worst := here(there)
	for i := range a.Traces {
		t := &a.Traces[i]
		steps := []*time.Duration{&t.Proposed, &t.Batched, &t.Appended, &t.Answered, &t.Received, &t.Writing, &t.Durable,
			&t.Committed, &t.Applied}
		for j := range t.Peers {
			steps = append(steps, &t.Peers[j].Sent, &t.Peers[j].Acked)
		}

		steps = slices.DeleteFunc(steps, func(at *time.Duration) bool { return *at == replica.NotSeen })
		if len(steps) == 0 {
			continue
		}

		at, bound := here(there + *steps[0])
		worst = max(worst, bound)
		apart := at - started - *steps[0]
		for _, step := range steps {
			*step = max(0, *step+apart)
		}
	}

	a.StartedNs = int64(started)
	a.ClockErrorNs += int64(worst)
}

// readEvents parses the complete lines of an event file.
func readEvents(file io.Reader) ([]TimedEvent, error) {
	var events []TimedEvent
	lines := bufio.NewReaderSize(file, eventLineBytesMax)
	for {
		line, err := lines.ReadSlice('\n')
		if errors.Is(err, io.EOF) {
			return events, nil // a last line without a newline is incomplete
		}
		if err != nil {
			return nil, err
		}
		var e TimedEvent
		if json.Unmarshal(line, &e.Event) == nil { // skip a partial line left by a killed process
			events = append(events, e)
		}
	}
}
