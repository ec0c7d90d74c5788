package observe

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// StageSample joins the traces of all nodes for one leader's sampled proposals.
type StageSample struct {
	rows      []result.StageRow
	proposed  map[uint64]time.Duration // by index, on the host's clock
	followers []followerSample
	// clockErrorUs bounds the difference between two nodes' clocks.
	clockErrorUs float64
	// All responding nodes still had their traces for the indexes above keptAfter. Earlier proposals are omitted.
	keptAfter uint64
}

// followerSample holds a follower's stage timestamps for one proposal. compared counts the pairs of consecutive
// timestamps, and disordered counts the pairs that are out of order by more than the clock error.
type followerSample struct {
	result.FollowerStageRow
	compared, disordered int
}

// StageRecord accumulates the samples of a run, exactly as they are written to the result.
type StageRecord struct {
	Rows         []result.StageRow
	Followers    []result.FollowerStageRow
	ClockErrorUs float64
	// Steps counts the compared pairs of consecutive timestamps, and Disordered counts the pairs that were out of order.
	Steps, Disordered int
	Findings          []result.Finding

	proposed map[uint64]time.Duration // of the steady phase; see StageSample
}

// Take adds the sample of one phase of a run. If any timestamps of a follower are out of order, its clock error exceeds
// the bound, so all timestamps taken on that follower are dropped. The leader's timestamps for that follower are kept.
func (s *StageRecord) Take(sample StageSample, run int, phase string) {
	for _, row := range sample.rows {
		row.Run = run
		row.Phase = phase
		s.Rows = append(s.Rows, row)
	}

	disordered := map[uint64]int{}
	for _, f := range sample.followers {
		s.Steps += f.compared
		disordered[f.Node] += f.disordered
	}

	for _, f := range sample.followers {
		row := f.FollowerStageRow
		row.Run = run
		row.Phase = phase
		if disordered[row.Node] > 0 {
			row.ReceivedUs = notObservedUs
			row.WritingUs = notObservedUs
			row.DurableUs = notObservedUs
		}
		s.Followers = append(s.Followers, row)
	}

	for _, node := range slices.Sorted(maps.Keys(disordered)) {
		if n := disordered[node]; n > 0 {
			s.Disordered += n
			s.Findings = append(s.Findings, result.NewFinding(finding.StagesDisordered, run, finding.Values{
				finding.At: phase,
				"steps":    n,
				"node":     node,
				"error_us": sample.clockErrorUs,
			}))
		}
	}

	s.ClockErrorUs = max(s.ClockErrorUs, sample.clockErrorUs)
}

// TakeSteady adds the sample of the steady phase. (from, upto] is the range of log indexes committed in that phase, if
// known. It adds a finding if the nodes no longer have the traces for the whole range.
func (s *StageRecord) TakeSteady(sample StageSample, run int, from, upto uint64) {
	s.Take(sample.Between(from, upto), run, PhaseSteady)
	s.proposed = sample.proposed
	if from < sample.keptAfter && from < upto {
		covered := float64(upto-min(upto, sample.keptAfter)) / float64(upto-from)
		s.Findings = append(s.Findings,
			result.NewFinding(finding.StagesPartial, run, finding.Values{"percent": 100 * covered}))
	}
}

// PhaseDisturbed replaces PhaseSteady for a proposal that absolute numbers omit.
const PhaseDisturbed = "disturbed"

// MarkDisturbed moves the steady phase's proposals in the spans, which are on the host's clock, to PhaseDisturbed.
func (s *StageRecord) MarkDisturbed(spans hostwatch.Spans) {
	for i, row := range s.Rows {
		if row.Phase == PhaseSteady && spans.Contain(s.proposed[row.Index]) {
			s.Rows[i].Phase = PhaseDisturbed
		}
	}
}

// Unmarked returns a copy of the rows in which the disturbed proposals belong to the steady phase.
func Unmarked(rows []result.StageRow) []result.StageRow {
	rows = slices.Clone(rows)
	for i := range rows {
		if rows[i].Phase == PhaseDisturbed {
			rows[i].Phase = PhaseSteady
		}
	}
	return rows
}

// Between keeps the entries with an index in (from, upto]. An upto of 0 means no upper bound.
func (s StageSample) Between(from, upto uint64) StageSample {
	if upto == 0 {
		upto = math.MaxUint64
	}
	return s.only(func(index uint64) bool { return index > from && index <= upto })
}

// During keeps the entries that were proposed in the spans, which are on the host's clock.
func (s StageSample) During(spans hostwatch.Spans) StageSample {
	return s.only(func(index uint64) bool { return spans.Contain(s.proposed[index]) })
}

func (s StageSample) only(keep func(index uint64) bool) StageSample {
	s.rows = slices.DeleteFunc(slices.Clone(s.rows), func(r result.StageRow) bool { return !keep(r.Index) })
	s.followers = slices.DeleteFunc(slices.Clone(s.followers), func(r followerSample) bool { return !keep(r.Index) })
	return s
}

// Of returns s if the given node was the leader of the sampled proposals, and otherwise an empty sample.
func (s StageSample) Of(node uint64) StageSample {
	if len(s.rows) > 0 && s.rows[0].Node != node { // a sample has only one leader
		return StageSample{}
	}
	return s
}

// JoinStages joins the leader's trace of each proposal with the followers' traces, by term and index. All timestamps
// use the host's clock, and are accurate to within each node's clock error.
func JoinStages(leader server.StagesAnswer, followers []server.StagesAnswer) StageSample {
	sample := StageSample{keptAfter: uint64(leader.KeptAfter), proposed: map[uint64]time.Duration{}}
	seen := map[raft.NodeID]followerTraces{}
	for i := range followers {
		f := newFollowerTraces(&leader, &followers[i])
		seen[followers[i].Node] = f
		sample.clockErrorUs = max(sample.clockErrorUs, float64(f.clockError)/1e3)
		sample.keptAfter = max(sample.keptAfter, uint64(followers[i].KeptAfter))
	}

	for i := range leader.Traces {
		t := &leader.Traces[i]
		if t.Proposed == replica.NotSeen || uint64(t.ID.Index) <= sample.keptAfter {
			continue // proposed under another leader, or a node has dropped its trace
		}

		own := func(at time.Duration) int64 { return stageUs(at-t.Proposed, at != replica.NotSeen) }
		row := result.StageRow{
			Node:       uint64(leader.Node),
			Term:       uint64(t.ID.Term),
			Index:      uint64(t.ID.Index),
			BatchedUs:  own(t.Batched),
			AppendedUs: own(t.Appended),
			WritingUs:  own(t.Writing),
			DurableUs:  own(t.Durable),
			CommitUs:   own(t.Committed),
			AppliedUs:  own(t.Applied),
			AnsweredUs: own(t.Answered),
			QuorumUs:   notObservedUs,
			Batch:      t.Batch,
			Written:    t.Written,
		}
		durable := []replicaDurable{{leader.Node, row.DurableUs}}
		for _, p := range t.Peers {
			f := seen[p.ID].sample(t, &p)
			sample.followers = append(sample.followers, f)
			durable = append(durable, replicaDurable{p.ID, f.AckedUs})
		}

		if t.ID.Index > leader.VotersFrom { // earlier entries may have had other voters
			row.QuorumUs, row.QuorumBy = quorumOf(durable, leader.Voters)
		}

		sample.rows = append(sample.rows, row)
		sample.proposed[row.Index] = time.Duration(leader.StartedNs) + t.Proposed
	}

	return sample
}

// followerTraces holds a follower's traces. Adding shift converts their timestamps to the leader's clock. The zero
// value has no traces.
type followerTraces struct {
	byEntry    map[raft.EntryID]*replica.Trace
	shift      time.Duration
	clockError time.Duration // sum of the leader's and the follower's clock errors
}

func newFollowerTraces(leader, follower *server.StagesAnswer) followerTraces {
	f := followerTraces{
		byEntry:    make(map[raft.EntryID]*replica.Trace, len(follower.Traces)),
		shift:      time.Duration(follower.StartedNs - leader.StartedNs),
		clockError: time.Duration(leader.ClockErrorNs + follower.ClockErrorNs),
	}
	for i := range follower.Traces {
		f.byEntry[follower.Traces[i].ID] = &follower.Traces[i]
	}
	return f
}

// sample joins the leader's trace of this follower with the follower's own trace.
func (f followerTraces) sample(t *replica.Trace, p *replica.TracePeer) followerSample {
	// Clock error can make a valid offset negative, so a separate flag marks missing steps.
	type step struct {
		at   time.Duration // since the proposal
		seen bool
	}
	own := func(at time.Duration) step { return step{at - t.Proposed, at != replica.NotSeen} }
	its := func(at time.Duration) step { return step{at + f.shift - t.Proposed, at != replica.NotSeen} }
	sent := own(p.Sent)
	acked := own(p.Acked)
	var received, writing, durable step
	if seen := f.byEntry[t.ID]; seen != nil {
		received, writing, durable = its(seen.Received), its(seen.Writing), its(seen.Durable)
	}

	us := func(s step) int64 { return stageUs(s.at, s.seen) }
	s := followerSample{
		Term:       uint64(t.ID.Term),
		Index:      uint64(t.ID.Index),
		Node:       uint64(p.ID),
		SentUs:     us(sent),
		AckedUs:    us(acked),
		ReceivedUs: us(received),
		WritingUs:  us(writing),
		DurableUs:  us(durable),
		InFlight:   p.Inflight,
	}

	var before step
	for _, at := range []step{sent, received, writing, durable, acked} {
		if !at.seen {
			continue
		}
		if before.seen {
			s.compared++
			if before.at-at.at > f.clockError {
				s.disordered++
			}
		}
		before = at
	}

	return s
}

// notObservedUs marks a step that no node observed.
const notObservedUs = -1

// stageUs converts an offset from the proposal time to microseconds, clamping negative offsets to 0. Offsets that are
// wrong by more than the clock error are dropped in Take.
func stageUs(at time.Duration, seen bool) int64 {
	if !seen {
		return notObservedUs
	}
	return max(0, at.Microseconds())
}

// replicaDurable is the time at which the leader learned that an entry was durable on a node, or notObservedUs.
type replicaDurable struct {
	node raft.NodeID
	us   int64
}

// quorumOf returns when the leader knew an entry to be durable on a majority of the voters, and the node that completed
// that majority. It returns notObservedUs if there is no such majority.
func quorumOf(durable []replicaDurable, voters []raft.NodeID) (us int64, by uint64) {
	durable = slices.DeleteFunc(durable, func(d replicaDurable) bool {
		return d.us == notObservedUs || !slices.Contains(voters, d.node)
	})
	slices.SortStableFunc(durable, func(a, b replicaDurable) int { return cmp.Compare(a.us, b.us) })
	if majority := len(voters)/2 + 1; len(durable) >= majority {
		return durable[majority-1].us, uint64(durable[majority-1].node)
	}
	return notObservedUs, 0
}
