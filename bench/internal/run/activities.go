package run

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/server/adminhttp"
)

const (
	// activityTimeout bounds a poll, because a node may be paused.
	activityTimeout = time.Second
	// gcMin is the GC time in one telemetry sample from which it counts as an activity.
	gcMin = 5 * time.Millisecond
)

// activitySampler polls the nodes and the host once per interval of a long run.
type activitySampler struct {
	r        *Run
	term     uint64
	hostRead time.Duration            // the hosts' samples were read until then
	read     map[uint64]time.Duration // by node: the time up to which its telemetry was read, on its clock
}

// newActivitySampler polls once, to skip what happened before.
func newActivitySampler(ctx context.Context, r *Run) *activitySampler {
	s := &activitySampler{r: r, read: map[uint64]time.Duration{}, hostRead: r.Clock.Now()}
	s.addTo(ctx, &series.Interval{})
	return s
}

// addTo adds the nodes' usage to an interval, and the activities that have ended since the last call.
func (s *activitySampler) addTo(ctx context.Context, i *series.Interval) {
	for _, u := range s.r.Cluster.Usage() {
		i.Nodes = append(i.Nodes,
			series.Node{ID: u.ID, PID: u.PID, MemoryBytes: int64(u.MemoryBytes), DiskBytes: int64(u.DiskBytes)})
	}
	s.addHost(i)
	if own := s.r.Cluster.Own(); own != nil { // a request to another system could add to its latency
		s.addNodes(ctx, own.Nodes(), i)
	}
}

func (s *activitySampler) addHost(i *series.Interval) {
	until, _ := s.r.Host.WatchedUntil()
	w := s.r.Host.Between(s.hostRead, until)
	s.hostRead = max(s.hostRead, until)

	var pauses, stalls []hostwatch.Span
	for _, sample := range w {
		pauses = append(pauses, sample.Pauses...)
		stalls = append(stalls, sample.DiskStalls...)
	}

	add := func(kind series.Kind, spans []hostwatch.Span) {
		var converted []series.Span
		for _, span := range spans {
			converted = append(converted, s.r.series.span(span.From, span.To))
		}
		i.Add(series.Activity{Kind: kind}, converted...)
	}
	add(series.HostPause, pauses)
	add(series.DiskStall, stalls)
	add(series.HostBusy, w.Busy())
}

func (s *activitySampler) addNodes(ctx context.Context, nodes []*cluster.Node, i *series.Interval) {
	ctx, cancel := context.WithTimeout(ctx, activityTimeout)
	defer cancel()

	journals := make([]telemetry.Journal, len(nodes))
	var polls sync.WaitGroup
	for k, node := range nodes {
		if s.r.Scenario.Tracing == scenario.TracingOff || !node.Running() {
			continue
		}
		polls.Go(func() {
			path := fmt.Sprintf("/telemetry?activities=1&after_ns=%d", s.read[uint64(node.ID())])
			if data, err := adminhttp.Get(ctx, node.AdminClient(), node.AdminAddr(), path); err == nil {
				journals[k], _ = telemetry.Decode(data) // after an error, the next poll covers this interval too
			}
		})
	}

	if leader, ok := sut.LeaderOf(s.r.Cluster.Status(ctx, false)); ok && leader.Term > s.term {
		if s.term > 0 {
			i.Add(series.Activity{Kind: series.Election, Node: leader.Node}, i.Span)
		}
		s.term = leader.Term
	}

	polls.Wait()
	for k, node := range nodes {
		s.addJournal(i, node, &journals[k])
	}
}

func (s *activitySampler) addJournal(i *series.Interval, node *cluster.Node, j *telemetry.Journal) {
	id := uint64(node.ID())
	offset := time.Duration(0)
	if clock := node.Clock(); clock != nil && j.Now > 0 {
		here, _ := clock(j.Now)
		offset = here - j.Now
	}

	spans := map[series.Kind][]series.Span{}
	for _, marks := range j.Series {
		for _, m := range marks.Marks {
			if kind := activityOf(marks.Kind, m); kind != "" && m.Until > s.read[id] && m.Until <= j.Now {
				spans[kind] = append(spans[kind], s.r.series.span(m.At+offset, m.Until+offset))
			}
		}
	}

	for _, kind := range slices.Sorted(maps.Keys(spans)) {
		i.Add(series.Activity{Kind: kind, Node: id}, spans[kind]...)
	}
	s.read[id] = max(s.read[id], j.Now)
}

// activityOf returns the activity that a telemetry mark shows, or "".
func activityOf(kind telemetry.Kind, m telemetry.Mark) series.Kind {
	switch {
	case kind == telemetry.Compaction && m.Term == telemetry.IsFlush:
		return series.Flush
	case kind == telemetry.GC && time.Duration(m.Index) < gcMin:
		return ""
	}

	return map[telemetry.Kind]series.Kind{
		telemetry.Compaction: series.Compaction,
		telemetry.Snapshot:   series.Snapshot,
		telemetry.View:       series.Snapshot,
		telemetry.Truncation: series.Snapshot,
		telemetry.WriteStall: series.WriteStall,
		telemetry.GC:         series.GC,
		telemetry.SlowWrite:  series.SlowWrite,
		telemetry.Pause:      series.Pause,
	}[kind]
}
