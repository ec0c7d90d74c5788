package observe

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

const microsecond = time.Microsecond

func threeVoters() []raft.NodeID { return []raft.NodeID{1, 2, 3} }

// threeNodeTraces returns the traces of one proposal from three nodes whose clocks have different origins. The disk
// write took 900 µs on the leader, 300 µs on node 2 and 400 µs on node 3.
func threeNodeTraces() (leader server.StagesAnswer, followers []server.StagesAnswer) {
	id := raft.EntryID{Term: 4, Index: 70}
	leaderTime := func(d time.Duration) time.Duration { return 5*time.Second + d }
	leader = server.StagesAnswer{Node: 1, StartedNs: 1e9, ClockErrorNs: 300, Voters: threeVoters()}
	leader.Traces = []replica.Trace{{
		ID:        id,
		Proposed:  leaderTime(0),
		Batched:   leaderTime(10 * microsecond),
		Appended:  leaderTime(30 * microsecond),
		Received:  replica.NotSeen,
		Writing:   leaderTime(50 * microsecond),
		Durable:   leaderTime(950 * microsecond),
		Committed: leaderTime(620 * microsecond),
		Applied:   leaderTime(1000 * microsecond),
		Answered:  leaderTime(1010 * microsecond),
		Batch:     7,
		Written:   9,
		Peers: []replica.TracePeer{
			{ID: 2, Sent: leaderTime(40 * microsecond), Acked: leaderTime(500 * microsecond), Inflight: 3},
			{ID: 3, Sent: leaderTime(45 * microsecond), Acked: leaderTime(610 * microsecond), Inflight: 1},
		},
	}}

	followerTraces := func(node raft.NodeID, startedNs int64, received, writing,
		durable time.Duration) server.StagesAnswer {
		// The time of the proposal on this follower's clock.
		proposalTime := 5*time.Second + time.Second - time.Duration(startedNs)
		return server.StagesAnswer{
			Node:         node,
			StartedNs:    startedNs,
			ClockErrorNs: 200,
			Traces: []replica.Trace{{
				ID:       id,
				Proposed: replica.NotSeen,
				Received: proposalTime + received,
				Writing:  proposalTime + writing,
				Durable:  proposalTime + durable,
			}},
		}
	}

	return leader, []server.StagesAnswer{
		followerTraces(2, 7e8, 100*microsecond, 120*microsecond, 420*microsecond),
		followerTraces(3, 2e9, 130*microsecond, 150*microsecond, 550*microsecond),
	}
}

func TestStagesOfAllNodesAreJoined(t *testing.T) {
	leader, followers := threeNodeTraces()
	sample := JoinStages(leader, followers)
	if len(sample.rows) != 1 || len(sample.followers) != 2 {
		t.Fatalf("got %+v, want one proposal row and two follower rows", sample)
	}

	want := result.StageRow{
		Node:       1,
		Term:       4,
		Index:      70,
		BatchedUs:  10,
		AppendedUs: 30,
		WritingUs:  50,
		DurableUs:  950,
		QuorumUs:   610,
		QuorumBy:   3,
		CommitUs:   620,
		AppliedUs:  1000,
		AnsweredUs: 1010,
		Batch:      7,
		Written:    9,
	}
	if got := sample.rows[0]; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}

	wantFollower := result.FollowerStageRow{
		Term:       4,
		Index:      70,
		Node:       2,
		SentUs:     40,
		ReceivedUs: 100,
		WritingUs:  120,
		DurableUs:  420,
		AckedUs:    500,
		InFlight:   3,
	}
	if got := sample.followers[0]; got.FollowerStageRow != wantFollower || got.compared != 4 || got.disordered != 0 {
		t.Errorf("got %+v, want %+v with four timestamp comparisons, all in causal order", got, wantFollower)
	}
	if sample.clockErrorUs != .5 {
		t.Errorf("got a clock error of %v µs, want 0.5", sample.clockErrorUs)
	}
}

// If a follower's clock offset exceeds the clock error that it reports, that follower's timestamps are dropped. The
// timestamps of the other follower are kept.
func TestStagesOutOfCausalOrderAreCounted(t *testing.T) {
	for _, offset := range []time.Duration{
		61 * microsecond, 70 * microsecond, time.Millisecond, 100 * time.Millisecond, time.Second, time.Hour,
		-81 * microsecond, -130 * microsecond, -time.Millisecond, -time.Second, -time.Hour,
	} {
		leader, followers := threeNodeTraces()
		followers[0].StartedNs -= offset.Nanoseconds()
		var record StageRecord
		record.Take(JoinStages(leader, followers), 1, PhaseSteady)
		if record.Disordered != 1 || record.Steps != 8 || len(record.Findings) != 1 {
			t.Errorf("clock offset %v: got %d of %d timestamp pairs out of order and findings %q, want 1 of 8 and a warning",
				offset, record.Disordered, record.Steps, record.Findings)
		}

		skewedFollower := record.Followers[0]
		accurateFollower := record.Followers[1]
		times := [...]int64{skewedFollower.ReceivedUs, skewedFollower.WritingUs, skewedFollower.DurableUs,
			skewedFollower.SentUs, skewedFollower.AckedUs}
		if times != [...]int64{-1, -1, -1, 40, 500} {
			t.Errorf("clock offset %v: got %+v for node 2, want only the timestamps recorded by the leader", offset,
				skewedFollower)
		}
		if accurateFollower.ReceivedUs != 130 || accurateFollower.DurableUs != 550 {
			t.Errorf("clock offset %v: got %+v for node 3, want its timestamps unchanged", offset, accurateFollower)
		}
	}

	for _, offset := range []time.Duration{60 * microsecond,
		-80 * microsecond} { // small enough to preserve the causal order
		leader, followers := threeNodeTraces()
		followers[0].StartedNs -= offset.Nanoseconds()
		var record StageRecord
		record.Take(JoinStages(leader, followers), 1, PhaseSteady)
		if record.Disordered != 0 || len(record.Findings) != 0 || record.Followers[0].ReceivedUs < 0 {
			t.Errorf("clock offset %v: got %+v, want the offset to go undetected", offset, record)
		}
	}
}

// StageRecord.Steps counts the timestamp pairs whose causal order was checked. A pair is counted once, and only if its
// proposal is stored in the record.
func TestCausalOrderIsCheckedOnlyForStoredProposals(t *testing.T) {
	leader, followers := threeNodeTraces()
	earlierTrace := leader.Traces[0]
	earlierTrace.ID.Index--
	leader.Traces = append([]replica.Trace{earlierTrace}, leader.Traces...)
	outOfOrderTrace := followers[0].Traces[0]
	outOfOrderTrace.ID.Index--
	outOfOrderTrace.Received -= time.Second
	followers[0].Traces = append(followers[0].Traces, outOfOrderTrace)
	sample := JoinStages(leader, followers)
	var record StageRecord
	record.TakeSteady(sample, 1, uint64(earlierTrace.ID.Index), uint64(earlierTrace.ID.Index)+1)
	record.Take(sample.Of(1).Between(uint64(earlierTrace.ID.Index)+1, 0), 1, "leader-disk-slow")
	record.Take(sample.Of(2), 1, "leader-disk-slow")
	if len(record.Rows) != 1 || len(record.Followers) != 2 || record.Steps != 8 || record.Disordered != 0 {
		t.Errorf("got %+v, want only the last proposal, with 8 timestamp pairs for its two followers", record)
	}
}

// If a node has evicted old traces, they are not inferred from other nodes. A warning reports the fraction of the phase
// that the remaining traces cover.
func TestPartialStageCoverageCausesWarning(t *testing.T) {
	leader, followers := threeNodeTraces()
	followers[1].KeptAfter = 60
	var record StageRecord
	record.TakeSteady(JoinStages(leader, followers), 1, 50, 90)
	if len(record.Rows) != 1 || len(record.Findings) != 1 || !strings.Contains(record.Findings[0].String(), "last 75%") {
		t.Errorf("got %+v, want one proposal and a warning that only three quarters of the phase are covered", record)
	}
	record = StageRecord{}
	record.TakeSteady(JoinStages(leader, followers), 1, 60, 90)
	if len(record.Rows) != 1 || len(record.Findings) != 0 {
		t.Errorf("got %+v, want one proposal and no warning, because the whole phase is covered", record)
	}
	leader.KeptAfter = 70
	record = StageRecord{}
	record.TakeSteady(JoinStages(leader, followers), 1, 50, 90)
	if len(record.Rows) != 0 || len(record.Findings) != 1 || !strings.Contains(record.Findings[0].String(), "last 50%") {
		t.Errorf("got %+v, want a warning and no proposal, because the leader evicted its trace", record)
	}
}

// An entry that precedes the current configuration has no quorum time, because a different set of voters may have
// committed it.
func TestEntriesBeforeCurrentConfigurationHaveNoQuorumTime(t *testing.T) {
	leader, followers := threeNodeTraces()
	leader.VotersFrom = 69
	if got := JoinStages(leader, followers).rows[0]; got.QuorumUs != 610 {
		t.Errorf("got %+v, want a quorum time of 610 µs", got)
	}
	leader.VotersFrom = 70
	if got := JoinStages(leader, followers).rows[0]; got.QuorumUs != -1 || got.QuorumBy != 0 {
		t.Errorf("got %+v, want no quorum time for an entry from before the current configuration", got)
	}
}

func TestQuorumTimeIsWhenMajorityOfVotersIsDurable(t *testing.T) {
	firstNodes := func(n int) (voters []raft.NodeID) {
		for id := range raft.NodeID(n) {
			voters = append(voters, id+1)
		}
		return voters
	}

	for _, c := range []struct {
		durable  []replicaDurable
		voters   []raft.NodeID
		wantUs   int64
		wantNode uint64
	}{
		{[]replicaDurable{{1, 900}, {2, 300}, {3, 400}}, firstNodes(3), 400, 3},
		{[]replicaDurable{{1, 350}, {2, 300}, {3, 400}}, firstNodes(3), 350, 1},
		{[]replicaDurable{{1, 900}, {2, 300}, {3, -1}}, firstNodes(3), 900, 1},
		{[]replicaDurable{{1, 900}, {2, -1}, {3, -1}}, firstNodes(3), -1, 0},
		{[]replicaDurable{{1, 900}}, firstNodes(1), 900, 1},
		{[]replicaDurable{{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}}, firstNodes(5), 3, 3},
		{[]replicaDurable{{1, 1}, {2, 2}, {3, 3}, {4, 4}}, firstNodes(4), 3, 3},
		{[]replicaDurable{{1, 900}, {2, 700}, {3, 800}, {4, 100}}, firstNodes(3), 800, 3}, // node 4 is a learner
		{[]replicaDurable{{1, 900}, {2, 300}}, nil, -1, 0},
	} {
		if quorumUs, node := quorumOf(c.durable, c.voters); quorumUs != c.wantUs || node != c.wantNode {
			t.Errorf("durable times %+v, voters %v: got a quorum at %d µs completed by node %d, want %d µs and node %d",
				c.durable, c.voters, quorumUs, node, c.wantUs, c.wantNode)
		}
	}
}

// The parts of a proposal's latency add up to the total, even if timestamps are missing.
func TestStageLatenciesAddUpToTotal(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var rows []result.StageRow
	var followers []result.FollowerStageRow
	for i := range 3000 {
		randomDelay := func() int64 { return random.Int64N(300) }
		r := result.StageRow{
			Run:       i % 3,
			Term:      1,
			Index:     uint64(i),
			Node:      1,
			Phase:     PhaseSteady,
			BatchedUs: randomDelay(),
			Batch:     4,
		}

		r.AppendedUs = r.BatchedUs + randomDelay()
		r.WritingUs = r.AppendedUs + randomDelay()
		r.DurableUs = r.WritingUs + randomDelay()
		f := result.FollowerStageRow{Run: r.Run, Term: 1, Index: r.Index, Node: 2, Phase: PhaseSteady, InFlight: 2}
		f.SentUs = r.AppendedUs + randomDelay()
		f.ReceivedUs = f.SentUs + randomDelay()
		f.WritingUs = f.ReceivedUs + randomDelay()
		f.DurableUs = f.WritingUs + randomDelay()
		f.AckedUs = f.DurableUs + randomDelay()
		r.QuorumUs, r.QuorumBy = quorumOf([]replicaDurable{{1, r.DurableUs}, {2, f.AckedUs}}, threeVoters())
		switch i % 10 {
		case 3:
			f.ReceivedUs = -1
		case 5:
			r.QuorumUs = -1
			r.QuorumBy = 0
		}

		r.CommitUs = max(r.QuorumUs, r.AppendedUs) + randomDelay()
		r.AppliedUs = max(r.CommitUs, r.DurableUs) + randomDelay()
		r.AnsweredUs = r.AppliedUs + randomDelay()
		rows, followers = append(rows, r), append(followers, f)
	}

	groups := StageGroupsOf(rows, followers, PhaseSteady)
	if len(groups) != len(stageGroupsWanted()) || groups[0].N != len(rows) {
		t.Fatalf("got %+v, want all latency groups, with every proposal in the first group", groups)
	}

	previousTotalUs := 0.0
	for _, g := range groups {
		sum := 0.0
		for _, p := range g.Parts {
			sum += p.MeanUs
			if p.MeanUs < 0 {
				t.Errorf("group %s, part %s: got a mean of %v µs, want a non-negative mean", g.Group, p.Name, p.MeanUs)
			}
		}
		if math.Abs(sum-g.TotalUs) > 1e-6 || g.Parts[9].Name != result.PartNotDivided || g.Parts[9].MeanUs == 0 {
			t.Errorf("group %s: the parts %+v add up to %v µs, want %v", g.Group, g.Parts, sum, g.TotalUs)
		}
		if g.Group != "all" {
			if g.TotalUs <= previousTotalUs {
				t.Errorf("group %s has a total of %v µs, want more than the previous group's %v µs", g.Group, g.TotalUs,
					previousTotalUs)
			}
			previousTotalUs = g.TotalUs
		}
		if g.Batch != 4 {
			t.Errorf("group %s: got a batch size of %v, want 4", g.Group, g.Batch)
		}
	}

	if smallGroups := StageGroupsOf(rows[:100], followers, PhaseSteady); smallGroups[3].N != 3 ||
		smallGroups[3].Parts != nil {
		t.Errorf("got %+v for a group of three proposals, want a count but no latency breakdown", smallGroups[3])
	}
}

func TestSampleKeepsOnlyTheProposalsOfSlices(t *testing.T) {
	sample := JoinStages(threeNodeTraces()) // proposed at 6 s on the host's clock
	for from, want := range map[time.Duration]int{5990 * ms: 1, 6010 * ms: 0} {
		got := sample.During(hostwatch.Spans{{From: from, To: from + 40*ms}})
		if len(got.rows) != want || len(got.followers) != 2*want {
			t.Errorf("a slice from %v: got %+v, want %d proposals", from, got, want)
		}
	}
}
