package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/collect"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server/adminhttp"
)

const (
	// recordingsMax bounds the telemetry recordings per arm. Once the limit is reached, a new recording replaces the last
	// one only if it contains a slower operation.
	recordingsMax = 10
	// profileMax bounds the length of a CPU profile. profileGrace is the extra time allowed for the profile request.
	profileMax, profileGrace = 30 * time.Second, 10 * time.Second
)

// Telemetry collects diagnostic measurements during one interval under load.
type Telemetry struct {
	collector *collect.Collector
	// Stop ends the collection. It may be called more than once.
	Stop          func()
	leaderChanged bool
	metrics       *scraped.Cluster // nil unless the system file maps metrics

	mu       sync.Mutex
	profiles map[uint64][]byte // by node
}

// Recorded holds the data and CPU profiles that a Telemetry collected.
type Recorded struct {
	diagnosis.Recording
	Profiles map[uint64][]byte // by node
}

// StartTelemetry starts collecting telemetry for an interval of the given length that begins after the warm-up.
func (r *Run) StartTelemetry(ctx context.Context, warmup, length time.Duration) *Telemetry {
	t := &Telemetry{profiles: map[uint64][]byte{}}
	var sources []collect.Source
	var own *telemetry.Recorder
	if r.Scenario.Tracing != scenario.TracingOff {
		own = telemetry.NewRecorder(0, r.Clock.Now(), nil)
		sources = append(sources, collect.Local(own))
	}

	var profiling sync.WaitGroup
	leader := func() sut.NodeStatus { return sut.NodeStatus{} }
	if nodes := r.Cluster.Own(); nodes != nil {
		for _, node := range nodes.Nodes() {
			if own != nil {
				source := collect.Admin(node.AdminClient(), node.AdminAddr())
				source.Clock = node.Clock()
				sources = append(sources, source)
			}
			if r.profile {
				profiling.Go(func() { r.takeProfile(ctx, t, node, warmup, length) })
			}
		}
	} else {
		leader = func() sut.NodeStatus { s, _ := sut.LeaderOf(r.Cluster.Status(ctx, false)); return s }
	}

	before := leader()
	endScrapes := r.startScrapes(ctx)
	t.collector = collect.Start(ctx, sources)
	t.Stop = sync.OnceFunc(func() {
		t.collector.Stop()
		own.Close()
		profiling.Wait()
		t.metrics = endScrapes()
		after := leader()
		t.leaderChanged = before.Node != 0 && after.Node != 0 && (after.Node != before.Node || after.Term != before.Term)
	})

	return t
}

// startScrapes reads the servers' metrics, and returns a function that reads them again. No scrape runs in between,
// because it would add to the measured latency.
func (r *Run) startScrapes(ctx context.Context) (end func() *scraped.Cluster) {
	if source := r.Cluster.Metrics(); source != nil && r.Scenario.Tracing != scenario.TracingOff {
		o := scrape.Start(source)
		err := o.Round(ctx)
		if err == nil {
			return func() *scraped.Cluster {
				_ = o.Round(context.WithoutCancel(ctx)) // the scrapes have the errors
				return &o.Cluster
			}
		}
		r.Progress.NoteFailure("the servers' metrics are not recorded: %v", err)
	}
	return func() *scraped.Cluster { return nil }
}

func (r *Run) takeProfile(ctx context.Context, t *Telemetry, node *cluster.Node, warmup, length time.Duration) {
	length = max(time.Second, min(length, profileMax))
	ctx, cancel := context.WithTimeout(ctx, warmup+length+profileGrace)
	defer cancel()

	if await.Pause(ctx, warmup) != nil {
		return
	}

	id := uint64(node.ID())
	data, err := adminhttp.Get(ctx, node.AdminClient(), node.AdminAddr(),
		fmt.Sprintf("/debug/pprof/profile?seconds=%d", length/time.Second))
	if err != nil {
		r.Progress.NoteFailure("the CPU profile of node %d failed: %v", id, err)
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.profiles[id] = data
}

// Digest stops the collection, and summarizes the telemetry for the operations scheduled in [from, to).
func (t *Telemetry) Digest(ops observe.Ops, from, to time.Duration) Recorded {
	return t.digest(ops, from, to, 0, nil)
}

// digest is like Digest. If loaded is not 0, the load ran for only that part of the interval. paused lists the
// times in the rest for which the nodes were paused.
func (t *Telemetry) digest(ops observe.Ops, from, to, loaded time.Duration, paused hostwatch.Spans) Recorded {
	t.Stop()
	recording := diagnosis.DigestStream(diagnosis.Observation{
		From:          from,
		To:            to,
		Journals:      withoutPauses(t.collector.Journals(), paused),
		LeaderChanged: t.leaderChanged,
		Loaded:        loaded,
	}, func(yield func(diagnosis.Operation) bool) {
		for e := range ops.InFlight(from, to) {
			op := diagnosis.Operation{
				Intended:   e.Intended,
				Sent:       e.Sent,
				Done:       e.Done,
				Write:      e.Kind != loadgen.Get,
				OK:         e.Outcome == loadgen.OK,
				Dispatched: e.Dispatched,
				Retried:    e.Attempts > 1 || e.Redirects > 0,
			}

			if e.Outcome == loadgen.Shed {
				op.Sent = 0
			}
			if !yield(op) {
				return
			}
		}
	})
	recording.Metrics = t.metrics
	return Recorded{recording, t.profiles}
}

// recordTelemetry adds the recordings of a run.
func (a *record) recordTelemetry(m *Measurement) {
	recorded := m.recorded
	if m.telemetry != nil && m.hasSteady() {
		recorded = append(slices.Clip(recorded), m.telemetry.Digest(m.Ops, m.SteadyFrom, m.SteadyTo))
	}

	slowest := func(x Recorded) diagnosis.Micros {
		if len(x.Slowest) == 0 {
			return 0
		}
		return x.Slowest[0].Done - x.Slowest[0].Intended
	}

	for _, x := range recorded {
		x.Arm = a.Name
		x.Run = m.Number
		if n := len(a.Recorded); n < recordingsMax || slowest(x) > slowest(a.Recorded[n-1]) {
			a.Recorded = append(a.Recorded, x)
		}
	}
}

// storedRecordings returns the recordings that no later one has replaced.
func (a *record) storedRecordings() []Recorded {
	n := len(a.Recorded)
	if n <= recordingsMax {
		return a.Recorded
	}
	return slices.Concat(a.Recorded[:recordingsMax-1], a.Recorded[n-1:])
}

// WriteTelemetry writes the recordings and profiles of all arms.
func (c *Clusters) WriteTelemetry(out *result.Writer) error {
	var recordings []diagnosis.Recording
	var errs []error
	for _, arm := range c.Arms {
		for _, x := range c.records[arm].storedRecordings() {
			recordings = append(recordings, x.Recording)
			for node, data := range x.Profiles {
				name := fmt.Sprintf("cpu-run%d-%s-node%d", x.Run, arm.FileName(), node)
				if x.Limit {
					name += "-limit"
				}
				errs = append(errs, out.WriteAttachment(name+result.ProfileSuffix, data))
			}
		}
	}

	if len(recordings) == 0 {
		return nil
	}

	data, err := diagnosis.Encode(recordings)
	if err == nil {
		err = out.WriteAttachment(result.TelemetryFile, data)
	}
	return errors.Join(append(errs, err)...)
}

// withoutPauses removes the pauses between turns from the nodes' journals, so that the diagnosis does not blame them.
func withoutPauses(journals []diagnosis.Journal, paused hostwatch.Spans) []diagnosis.Journal {
	for _, j := range journals {
		for i, s := range j.Series {
			if s.Kind != telemetry.Pause || j.Node == 0 { // node 0 is the load generator
				continue
			}
			j.Series[i].Marks = slices.DeleteFunc(s.Marks, func(m telemetry.Mark) bool {
				return paused.Contain(j.Offset + (m.At+m.Until)/2)
			})
		}
	}
	return journals
}
