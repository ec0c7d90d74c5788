package observe

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// stageGroupMin is the minimum number of proposals that a group needs before its means are reported. It equals the
// minimum sample for a median's confidence interval (see R9 in docs/contributing/rules.md).
const stageGroupMin = 6

// stageGroup is a range of latency ranks: [from*n, to*n) among n proposals.
type stageGroup struct {
	name     string
	from, to float64
}

func stageGroupsWanted() []stageGroup {
	return []stageGroup{
		{"all", 0, 1}, {"p49 to p51", .49, .51}, {"p90 to p95", .90, .95}, {"p99 and above", .99, 1},
	}
}

// StageGroupsOf breaks down the latency of a phase's proposals, grouped by latency rank. Ranks are computed per run, so
// that one uniformly slow run does not fill the slowest group.
func StageGroupsOf(rows []result.StageRow, followers []result.FollowerStageRow, phase string) []result.StageGroup {
	type entry struct {
		run         int
		term, index uint64
	}
	decisive := map[entry]*result.FollowerStageRow{}
	wanted := map[entry]uint64{}
	runs := map[int][]*result.StageRow{}
	for i := range rows {
		r := &rows[i]
		if r.Phase != phase || r.AnsweredUs < 0 || r.CommitUs < 0 || r.AppliedUs < 0 || r.AppendedUs < 0 {
			continue
		}
		runs[r.Run] = append(runs[r.Run], r)
		wanted[entry{r.Run, r.Term, r.Index}] = r.QuorumBy
	}

	for i := range followers {
		f := &followers[i]
		if by, ok := wanted[entry{f.Run, f.Term, f.Index}]; ok && by == f.Node {
			decisive[entry{f.Run, f.Term, f.Index}] = f
		}
	}

	var groups []result.StageGroup
	for _, want := range stageGroupsWanted() {
		g := result.StageGroup{Group: want.name}
		sums := newStageSums()
		for _, run := range runs {
			slices.SortFunc(run, func(a, b *result.StageRow) int {
				return cmp.Or(cmp.Compare(a.AnsweredUs, b.AnsweredUs), cmp.Compare(a.Index, b.Index))
			})
			n := float64(len(run))
			for _, r := range run[min(len(run), int(want.from*n)):min(len(run), int(want.to*n))] {
				sums.add(r, decisive[entry{r.Run, r.Term, r.Index}])
			}
		}

		sums.into(&g)
		if g.N > 0 {
			groups = append(groups, g)
		}
	}

	return groups
}

// stageSums accumulates the latency breakdown of proposals.
type stageSums struct {
	n, byLeader              int
	total                    int64
	parts                    map[string]int64
	batch, written, inFlight int
	withFlight               int
}

func newStageSums() *stageSums { return &stageSums{parts: map[string]int64{}} }

// add splits the latency of one proposal into contiguous stages that sum to the total. f is the follower that completed
// the quorum. It is nil if the leader completed the quorum, or if the node is unknown.
func (s *stageSums) add(r *result.StageRow, f *result.FollowerStageRow) {
	s.n++
	s.total += r.AnsweredUs
	s.batch += r.Batch
	s.written += r.Written
	if f != nil {
		s.inFlight += f.InFlight
		s.withFlight++
	}

	s.parts[result.PartQueue] += r.BatchedUs
	s.parts[result.PartAppend] += r.AppendedUs - r.BatchedUs
	quorum := r.QuorumUs
	switch {
	case quorum < 0 || quorum > r.CommitUs: // a different quorum committed it during a membership change
		quorum = r.CommitUs
		s.parts[result.PartNotDivided] += quorum - r.AppendedUs
	case r.QuorumBy == r.Node && r.WritingUs >= 0:
		s.byLeader++
		s.parts[result.PartLeaderWait] += r.WritingUs - r.AppendedUs
		s.parts[result.PartLeaderSync] += quorum - r.WritingUs
	case f != nil && f.SentUs >= 0 && f.ReceivedUs >= 0 && f.WritingUs >= 0 && f.DurableUs >= 0:
		s.parts[result.PartSend] += f.SentUs - r.AppendedUs
		s.parts[result.PartToFollower] += f.ReceivedUs - f.SentUs
		s.parts[result.PartFollowerWait] += f.WritingUs - f.ReceivedUs
		s.parts[result.PartFollowerSync] += f.DurableUs - f.WritingUs
		s.parts[result.PartAck] += quorum - f.DurableUs
	default:
		s.parts[result.PartNotDivided] += quorum - r.AppendedUs
	}

	s.parts[result.PartCommit] += r.CommitUs - quorum
	own := int64(0)
	if r.DurableUs >= 0 && r.DurableUs <= r.AppliedUs { // otherwise the leader did not wait for its disk
		own = max(0, r.DurableUs-r.CommitUs)
	}
	s.parts[result.PartOwnDisk] += own
	s.parts[result.PartApply] += r.AppliedUs - r.CommitUs - own
	s.parts[result.PartAnswer] += r.AnsweredUs - r.AppliedUs
}

func (s *stageSums) into(g *result.StageGroup) {
	g.N = s.n
	if s.n < stageGroupMin {
		return
	}

	n := float64(s.n)
	mean := func(sum int64) float64 { return float64(sum) / n }
	g.TotalUs = mean(s.total)
	for _, name := range result.StageParts() {
		g.Parts = append(g.Parts, result.StagePart{Name: name, MeanUs: mean(s.parts[name])})
	}

	g.ByLeader = float64(s.byLeader) / n
	g.Batch = float64(s.batch) / n
	g.Written = float64(s.written) / n
	if s.withFlight > 0 {
		g.InFlight = float64(s.inFlight) / float64(s.withFlight)
	}
}

// StageQuantiles returns the distribution of each stage's timestamp in a phase, in microseconds since the proposal.
// Follower stages use the follower that acknowledged each proposal first.
func StageQuantiles(
	rows []result.StageRow, followers []result.FollowerStageRow, phase string,
) map[string]result.Quantiles {
	values := map[string][]float64{}
	add := func(name string, us int64) {
		if us >= 0 {
			values[name] = append(values[name], float64(us))
		}
	}

	type entry struct {
		run         int
		term, index uint64
	}
	first := map[entry]*result.FollowerStageRow{}
	for i := range followers {
		f := &followers[i]
		at := entry{f.Run, f.Term, f.Index}
		if was := first[at]; f.Phase == phase && f.AckedUs >= 0 && (was == nil || f.AckedUs < was.AckedUs) {
			first[at] = f
		}
	}

	for i := range rows {
		r := &rows[i]
		if r.Phase != phase {
			continue
		}

		add("batched", r.BatchedUs)
		add("appended", r.AppendedUs)
		add("writing", r.WritingUs)
		add("durable", r.DurableUs)
		add("quorum", r.QuorumUs)
		add("committed", r.CommitUs)
		add("applied", r.AppliedUs)
		add("answered", r.AnsweredUs)

		if f := first[entry{r.Run, r.Term, r.Index}]; f != nil {
			add("sent", f.SentUs)
			add("received", f.ReceivedUs)
			add("follower_writing", f.WritingUs)
			add("follower_durable", f.DurableUs)
			add("acknowledged", f.AckedUs)
		}
	}

	quantiles := map[string]result.Quantiles{}
	for name, sample := range values {
		quantiles[name] = QuantilesOf(sample)
	}
	return quantiles
}

// CommitsByRun returns the commit latency of the traced writes in the steady phase of each run.
func CommitsByRun(rows []result.StageRow) map[int]result.Quantiles {
	values := map[int][]float64{}
	for i := range rows {
		if r := &rows[i]; r.Phase == PhaseSteady && r.AnsweredUs >= 0 {
			values[r.Run] = append(values[r.Run], float64(r.AnsweredUs))
		}
	}
	commits := map[int]result.Quantiles{}
	for run, us := range values {
		commits[run] = QuantilesOf(us)
	}
	return commits
}
