package diagnosis

import (
	"bytes"
	"encoding/json"
	"io"
	"math"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/telemetry"
)

const ms = time.Millisecond

// stageDurations lists the stage durations of one synthetic commit.
type stageDurations struct{ lag, window, transit, fsync, apply time.Duration }

// syntheticRecording returns a recording of 1000 writes, one per second, through leader 1 and follower 2. The callback
// sets the stage durations of write i. It can also add marks (timed events) to the follower's telemetry journal. A
// retransmission mark is added to the leader's journal too.
func syntheticRecording(
	setDurations func(i int, c *stageDurations, addMark func(telemetry.Kind, uint64, time.Duration)),
) Recording {
	series := map[seriesKey][]telemetry.Mark{}
	o := Observation{From: time.Second, To: 1001 * time.Second}
	for i := range 1000 {
		at := time.Duration(i+1) * time.Second
		c := stageDurations{lag: ms / 20, transit: ms / 20, fsync: ms / 5, apply: ms / 20}
		setDurations(i, &c, func(kind telemetry.Kind, amount uint64, length time.Duration) {
			for _, key := range []seriesKey{{2, kind, 0}, {1, kind, 0}} {
				if key.node == 2 || kind == telemetry.Retransmits {
					series[key] = append(series[key], telemetry.Mark{Index: amount, At: at, Until: at + length})
				}
			}
		})

		op := Operation{Intended: at, Sent: at + c.lag, Write: true, OK: true}
		at = op.Sent
		addStage := func(node uint64, kind telemetry.Kind, peer uint64, wait, length time.Duration) {
			key := seriesKey{node, kind, peer}
			at += wait
			series[key] = append(series[key], telemetry.Mark{Term: 1, Index: uint64(i + 1), At: at, Until: at + length})
			at += length
		}

		addStage(1, telemetry.Proposed, 0, 0, ms/20)
		addStage(1, telemetry.Wrote, 0, 0, 0)
		addStage(1, telemetry.Sent, 2, c.window, 0)
		addStage(2, telemetry.Received, 0, c.transit, 0)
		addStage(2, telemetry.Wrote, 0, 0, c.fsync)
		addStage(1, telemetry.Acked, 2, c.transit, 0)
		addStage(1, telemetry.Committed, 0, 0, 0)
		addStage(1, telemetry.Applied, 0, 0, c.apply)
		op.Done = at
		o.Operations = append(o.Operations, op)
	}

	for node := uint64(1); node <= 2; node++ {
		j := telemetry.Journal{
			Node:     node,
			Now:      time.Hour,
			Voters:   []uint64{1, 2},
			Measured: []telemetry.Kind{telemetry.RunQueue, telemetry.Retransmits},
		}
		for key, marks := range series {
			if key.node == node {
				j.Series = append(j.Series, telemetry.Series{Kind: key.kind, Peer: key.peer, Marks: marks})
			}
		}
		o.Journals = append(o.Journals, Journal{Journal: j})
	}
	return Digest(o)
}

func TestDiagnoseNamesTheCause(t *testing.T) {
	type addMarkFunc = func(telemetry.Kind, uint64, time.Duration)
	everyWrite := func(setDurations func(*stageDurations)) func(int, *stageDurations, addMarkFunc) {
		return func(_ int, c *stageDurations, _ addMarkFunc) { setDurations(c) }
	}

	// stallsWithMark makes 1% of the fsyncs slow. It also adds a mark of the given kind to one write in every
	// markInterval.
	stallsWithMark := func(kind telemetry.Kind, amount time.Duration, markInterval int) func(int, *stageDurations,
		addMarkFunc) {
		return func(i int, c *stageDurations, addMark addMarkFunc) {
			if i%100 == 0 {
				c.fsync = 50 * ms
			}
			if i%markInterval == 0 {
				addMark(kind, uint64(amount), 51*ms)
			}
		}
	}

	for name, test := range map[string]struct {
		setDurations func(int, *stageDurations, addMarkFunc)
		want         Cause
	}{
		"no bottleneck": {everyWrite(func(*stageDurations) {}), Cause{}},
		"slow disk": {everyWrite(func(c *stageDurations) { c.fsync = 40 * ms }),
			Cause{Code: Disk, Metric: Median, Node: 2}},
		"slow link": {everyWrite(func(c *stageDurations) { c.transit = 5 * ms }),
			Cause{Code: LinkDelay, Metric: Median, Node: 2}},
		"slow apply": {everyWrite(func(c *stageDurations) { c.apply = 442 * ms }),
			Cause{Code: Apply, Metric: Median, Node: 1}},
		"full replication window": {everyWrite(func(c *stageDurations) { c.window = 9 * ms }),
			Cause{Code: Window, Metric: Median, Node: 2}},
		"client sends late": {everyWrite(func(c *stageDurations) { c.lag = 9 * ms }),
			Cause{Code: Client, Metric: Median}},
		"stalls during compactions": {stallsWithMark(telemetry.Compaction, 0, 100),
			Cause{Code: Compaction, Metric: Tail, Node: 2}},
		"stalls during snapshots": {stallsWithMark(telemetry.Snapshot, 0, 100),
			Cause{Code: Snapshot, Metric: Tail, Node: 2}},
		"stalls during garbage collection": {stallsWithMark(telemetry.GC, 50*ms, 100),
			Cause{Code: GC, Metric: Tail, Node: 2}},
		"stalls during run-queue waits": {stallsWithMark(telemetry.RunQueue, 100*ms, 100),
			Cause{Code: CPU, Metric: Tail, Node: 2}},

		"one short stall": {func(i int, c *stageDurations, _ addMarkFunc) {
			if i == 500 {
				c.fsync = 300 * ms // only one of the ten slowest writes is affected
			}
		}, Cause{}},
		"one short stall and two much shorter stalls": {func(i int, c *stageDurations, _ addMarkFunc) {
			c.fsync += map[int]time.Duration{100: 16 * ms, 200: 16 * ms, 500: 450 * ms}[i]
		}, Cause{}},
		"one long stall": {func(i int, c *stageDurations, _ addMarkFunc) {
			if i == 500 {
				c.fsync = 1500 * ms
			}
		}, Cause{Code: Disk, Metric: Tail, Node: 2}},
		"run-queue wait is no higher during the stalls": {func(i int, c *stageDurations, addMark addMarkFunc) {
			if i%100 == 0 {
				c.fsync = 50 * ms
			}
			addMark(telemetry.RunQueue, uint64(time.Second), time.Second)
			addMark(telemetry.CPUTime, uint64(400*ms), time.Second)
		}, Cause{Code: Disk, Metric: Tail, Node: 2}},
		"compactions overlap both slow and fast writes": {
			stallsWithMark(telemetry.Compaction, 0, 1), Cause{Code: Disk, Metric: Tail, Node: 2},
		},
		"packet loss": {func(i int, c *stageDurations, addMark addMarkFunc) {
			if i%100 == 0 {
				c.transit = 200 * ms
				addMark(telemetry.Retransmits, 1, 400*ms)
			}
		}, Cause{Code: LinkLoss, Metric: Tail, Node: 2}},
	} {
		d := Diagnose([]Recording{syntheticRecording(test.setDurations)})
		got, _ := d.Reason()
		if got.Code != test.want.Code || got.Metric != test.want.Metric || got.Node != test.want.Node {
			t.Errorf("%s: got diagnosis %+v, want a diagnosis with the main cause %+v", name, d, test.want)
		}
		for _, f := range d.Findings {
			sum := 0.0
			for _, c := range f.Causes {
				sum += c.Share
			}
			if f.Metric != Conditions && math.Abs(sum-1) > 1e-9 {
				t.Errorf("%s: the shares of the causes of %s add up to %v, want 1", name, f.Metric, sum)
			}
		}
	}
}

// A write can wait for space in the replication window because an earlier message (the Blocker) was lost. The cause is
// then the packet loss, not the window size.
func TestWindowStallCausedByLossIsAttributedToLoss(t *testing.T) {
	r := syntheticRecording(func(int, *stageDurations, func(telemetry.Kind, uint64, time.Duration)) {})
	for i := range r.Tail {
		q := &r.Tail[i]
		p := q.Commit.quorumPath()
		stall := Micros(200_000)
		p.Blocker = &Path{Node: 2, Sent: p.Sent, Received: p.Received + stall, Acked: p.Received + stall}
		p.Released = p.Released + stall
		p.Acked = p.Acked + stall
		q.Done = q.Done + stall
		r.Spans = append(r.Spans, Span{Kind: telemetry.Retransmits, Node: 1, From: q.Sent, To: q.Done, Amount: 1})
	}
	d := Diagnose([]Recording{r})
	if got, _ := d.Reason(); got.Code != LinkLoss {
		t.Errorf("got diagnosis %+v, want a diagnosis with the main cause link-loss", d)
	}
}

// A third-party system reports no stage durations, so a leader change is the only cause that can be diagnosed.
func TestCauseIsUnknownWithoutStageDurationsUnlessLeaderChanged(t *testing.T) {
	o := Observation{From: time.Second, To: 11 * time.Second}
	for i := range 1000 {
		at := time.Second + time.Duration(i)*10*ms
		op := Operation{Intended: at, Sent: at, Done: at + 5*ms, Write: true, OK: true, Retried: i < 20}
		if op.Retried {
			op.Done += 300 * ms
		}
		o.Operations = append(o.Operations, op)
	}
	for leaderChanged, want := range map[bool]Code{false: "", true: Election} {
		o.LeaderChanged = leaderChanged
		d := Diagnose([]Recording{Digest(o)})
		if got, _ := d.Reason(); got.Code != want || d.Findings[0].Causes[0].Code != Unknown || len(d.Notes) == 0 {
			t.Errorf("leader changed=%v: got diagnosis %+v, "+
				"want a diagnosis with the main cause %q, an unknown cause of the median latency, and a note", leaderChanged, d,
				want)
		}
	}
}

func TestFailoverOutageIsAttributedToElection(t *testing.T) {
	leaderKill := result.Trial{
		Kind:       "leader-kill",
		Terms:      1,
		LastAckUs:  1000,
		DetectUs:   151_000,
		CommitUs:   161_000,
		FirstAckUs: 201_000,
		OutageMs:   200,
	}

	otherSystem := leaderKill
	followerKill := leaderKill
	noFailover := leaderKill
	otherSystem.DetectUs = -1
	otherSystem.CommitUs = -1
	followerKill.Terms = 0
	noFailover.NoFailoverMs = 100
	for trial, want := range map[result.Trial]Code{
		leaderKill:   Election,
		otherSystem:  Election,
		followerKill: "",
		noFailover:   "",
	} {
		d := OfArm(&result.Result{Trials: []result.Trial{trial}}, &result.Arm{}, nil)
		if got, _ := d.Reason(); got.Code != want || (want != "" && got.Time != 200_000) || d.Trials == "" {
			t.Errorf("trial %+v: got diagnosis %+v, want a diagnosis with the main cause %q", trial, d, want)
		}
	}
}

func TestTraceShowsSlowestRequestOnEveryNode(t *testing.T) {
	var out bytes.Buffer
	err := Trace(&out, []Recording{syntheticRecording(func(i int, c *stageDurations,
		_ func(telemetry.Kind, uint64, time.Duration)) {
		if i == 333 {
			c.fsync = 77 * ms
		}
	})})

	var trace struct{ TraceEvents []traceEvent }
	if err != nil || json.Unmarshal(out.Bytes(), &trace) != nil {
		t.Fatalf("got error %v and trace %s, want valid JSON", err, &out)
	}

	processes := 0
	fsyncs := 0
	for _, e := range trace.TraceEvents {
		if e.Name == "process_name" {
			processes++
		} else if e.Duration == 77_000 {
			fsyncs++
		}
	}

	if processes != 3 || fsyncs != 2 {
		t.Errorf("got %d processes and %d slow fsync events, "+
			"want 3 processes and 2 events (the same fsync on the critical path and on the follower's track)",
			processes, fsyncs)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"schema":"` + Schema + `","recordings":[{"body":[{"done_us":9,"commit":{"held":true,"pending":999,` +
		`"proposed_us":2,"batched_us":3,"quorum":2,"paths":[{"node":2,"released_us":5,"acked_us":7}]}}]}]}`))
	f.Add([]byte(`{"schema":"` + Schema + `","recordings":[{"offered":1,"members":[{"id":1,"down":true},{},{}],` +
		`"nodes":[{"id":1,"counts":{}}],"links":[{"messages":[{"queue":9}]}],"spans":[{"kind":"silent","node":1}]}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if file, err := Decode(data); err == nil {
			recordings := file.Recordings
			d := Diagnose(recordings)
			d.Advise(nil)
			if _, err := json.Marshal(d.Causes()); err != nil || d.Headline() == "" || Trace(io.Discard, recordings) != nil {
				t.Errorf("got JSON error %v and headline %s, want encodable causes, a headline and a trace", err, d.Headline())
			}
		}
	})
}

// If both followers acknowledge an entry before the leader's disk write completes, the followers form the quorum. The
// leader's write is then not on the critical path.
func TestCriticalPathOmitsLeaderWriteIfFollowersFormQuorum(t *testing.T) {
	marks := func(at, until Micros) []mark { return []mark{{term: 1, index: 1, at: at, until: until}} }
	for leaderWriteTime, want := range map[Micros]struct{ quorum, writerNode uint64 }{250: {2, 1}, 20_000: {3, 0}} {
		commitTime := min(leaderWriteTime, 300)
		tl := &timeline{
			voters: []uint64{1, 2, 3},
			series: map[seriesKey][]mark{
				{1, telemetry.Wrote, 0}:     marks(20, leaderWriteTime),
				{1, telemetry.Sent, 2}:      marks(20, 20),
				{1, telemetry.Acked, 2}:     marks(200, 200),
				{1, telemetry.Sent, 3}:      marks(20, 20),
				{1, telemetry.Acked, 3}:     marks(300, 300),
				{1, telemetry.Committed, 0}: marks(commitTime, commitTime),
				{1, telemetry.Applied, 0}:   marks(310, 320),
			},
		}

		c := tl.commit(1, marks(10, 20)[0])
		var writerNode uint64
		for _, s := range criticalPath(&Request{Done: 400, Commit: c}) {
			if s.stage == write {
				writerNode = s.node
			}
		}
		if c.Quorum != want.quorum || writerNode != want.writerNode {
			t.Errorf("leader's write completes at %d µs: got node %d completing the quorum and node %d writing on the "+
				"critical path, want %+v",
				leaderWriteTime, c.Quorum, writerNode, want)
		}
	}
}
