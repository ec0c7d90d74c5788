package stages

import (
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// ID is the identifier of the latency breakdown section.
const ID = "stages"

// partOf returns the title and the definition of a stage in result.StageParts. For an unknown stage, the title is its
// name.
func partOf(name string) (title, meaning string) {
	p, ok := map[string][2]string{
		result.PartQueue:        {"proposal queue", "until the leader's event loop takes the proposal"},
		result.PartAppend:       {"append", "appending and encoding its batch"},
		result.PartLeaderWait:   {"leader: wait for disk", "until the leader's previous write is done"},
		result.PartLeaderSync:   {"leader: sync", "the leader's synced write, if it completed the majority"},
		result.PartSend:         {"wait for the window", "until the in-flight window to the follower has space"},
		result.PartToFollower:   {"to the follower", "transport, from the send queue to delivery"},
		result.PartFollowerWait: {"follower: wait for disk", "the follower's event loop and its previous write"},
		result.PartFollowerSync: {"follower: sync", "the follower's synced write"},
		result.PartAck:          {"acknowledgement", "transport, back to the leader"},
		partNetwork:             {"to the follower and back", "transport, both directions"},
		result.PartNotDivided:   {"majority, not divided", "time at a follower that was not traced"},
		result.PartCommit:       {"commit", "until the leader's event loop sees the majority"},
		result.PartOwnDisk:      {"leader: disk after commit", "committed, but not yet durable on the leader"},
		result.PartApply:        {"apply", "applying its batch to the state machine"},
		result.PartAnswer:       {"reply", "completing the earlier replies and its own"},
	}[name]
	if !ok {
		return name, ""
	}

	return p[0], p[1]
}

// groupAll names the group that contains all proposals. The other groups are latency percentile ranges.
const groupAll = "all"

// Section returns the latency breakdown.
func Section(s *model.Study) page.Section {
	cumulative := Table(s, "Time from the proposal to each step at the leader. Percentiles of different "+
		"steps do not add up.",
		func(a *model.Arm) map[string]result.Quantiles { return a.StagesUs })
	if cumulative.Empty() {
		return page.Section{}
	}

	meanings := format.Table("Definitions of the stages.", 2, "stage", "meaning")
	for _, name := range partNames(s) {
		title, meaning := partOf(name)
		meanings.Add(table.Of(title), table.Of(meaning))
	}

	return page.Section{
		ID:    ID,
		Title: "Latency breakdown",
		Blocks: []page.Block{
			page.Paragraph("A sample of writes was traced from proposal to reply, through the node that completed the " +
				"majority. The client, its connection and request parsing are not included. " + clockLimits(s) +
				DisturbedNote(s.Arms...)),
			waterfall(s), layout.Fold("Tables of the stages",
				layout.Tables(groupTable(s), meanings, batchTable(s), cumulative)...),
		},
	}
}

// DisturbedNote returns a sentence with a leading space if the stored stages of an arm lack the writes on a busy host,
// as in results of earlier releases. Otherwise it returns "".
func DisturbedNote(arms ...*model.Arm) string {
	for _, a := range arms {
		if st := a.Whole().Steady; st != nil && a.StagesUs["answered"].N < st.CommitUs.N {
			return " Unlike the commit latency, the stages omit the time in which the host was busy."
		}
	}
	return ""
}

func groupTable(s *model.Study) *table.Table {
	var groups []string
	for _, a := range s.Arms {
		for _, g := range a.StageGroups {
			groups = format.Distinct(append(groups, g.Group)...)
		}
	}

	t := s.Table("Mean time per stage, by the percentile of the write within its run. Stages without any time are "+
		"omitted.", 1, append([]string{"stage"}, groups...)...)
	for _, a := range s.Arms {
		own := groupsOf(s, a)
		row := func(title string, partsMin int, us func(result.StageGroup) float64) {
			cells := slices.Repeat([]table.Cell{format.Missing()}, len(groups))
			for _, g := range own {
				if len(g.Parts) >= partsMin {
					cells[slices.Index(groups, g.Group)] = format.TimeCell(us(g))
				}
			}
			if len(own) > 0 {
				a.Row(t, append([]table.Cell{table.Of(title)}, cells...)...)
			}
		}

		for i, name := range partNames(s) {
			title, _ := partOf(name)
			if slices.ContainsFunc(own, func(g result.StageGroup) bool { return i < len(g.Parts) && g.Parts[i].MeanUs != 0 }) {
				row(title, i+1, func(g result.StageGroup) float64 { return g.Parts[i].MeanUs })
			}
		}

		row("sum", 1, sumOfParts)
		row("unexplained", 1, residual)
	}

	return t
}

func batchTable(s *model.Study) *table.Table {
	t := s.Table("Batching and pipelining in each group. Syncs per commit cover the whole steady state.", 1, "group", "n",
		"proposals per batch", "entries per write", "messages in flight", "majority completed by the leader",
		"syncs per commit", "of these at the leader")
	for _, a := range s.Arms {
		for _, g := range a.StageGroups {
			all := format.Missing()
			own := format.Missing()
			if w := a.LogWrites; w != nil && g.Group == groupAll {
				all, own = table.Ofn("%.2f", w.PerCommit), table.Ofn("%.2f", w.PerCommitLeader)
			}
			if len(g.Parts) > 0 {
				a.Row(t, table.Of(g.Group), format.Count(g.N), table.Ofn("%.1f", g.Batch), table.Ofn("%.1f", g.Written),
					table.Ofn("%.1f", g.InFlight), table.Ofn("%.0f%%", 100*g.ByLeader), all, own)
			}
		}
	}

	return t
}

func waterfall(s *model.Study) page.Block {
	var arms []plot.WaterfallArm
	for _, a := range s.Arms {
		arm := plot.WaterfallArm{Label: a.Label}
		for _, g := range bySlowness(s, a) {
			group := plot.WaterfallGroup{Label: g.Group, N: g.N}
			for _, p := range g.Parts {
				if title, _ := partOf(p.Name); p.Name != result.PartNotDivided || hasNotDivided(s) {
					group.Parts = append(group.Parts, plot.WaterfallPart{Label: title, Us: p.MeanUs})
				}
			}
			arm.Groups = append(arm.Groups, group)
		}
		if len(arm.Groups) > 0 {
			arms = append(arms, arm)
		}
	}

	return page.Figure{
		Figure: plot.Waterfall("waterfall", arms),
		Caption: "Mean time of each stage; a stage starts where the one above ends. A stage that is long only in the slow " +
			"group causes the tail. The writes of a group are not independent: one slow sync delays many." +
			DisturbedNote(s.Arms...),
	}
}

// Table returns a table of the cumulative time from the proposal to each processing step.
func Table(s *model.Study, caption string, of func(*model.Arm) map[string]result.Quantiles) *table.Table {
	t := s.Table(caption, 1, "step", "n", "p50", "p99")
	for _, a := range s.Arms {
		for _, name := range format.Distinct(append(stageOrder(), slices.Sorted(maps.Keys(of(a)))...)...) {
			if q, ok := of(a)[name]; ok {
				a.Row(t, table.Of(name), format.Count(q.N), format.P50(q), format.P99(q))
			}
		}
	}
	return t
}

// bySlowness returns the percentile groups that have per-stage means.
func bySlowness(s *model.Study, a *model.Arm) []result.StageGroup {
	return slices.DeleteFunc(groupsOf(s, a), func(g result.StageGroup) bool {
		return g.Group == groupAll || len(g.Parts) == 0
	})
}

func sumOfParts(g result.StageGroup) float64 {
	sum := 0.0
	for _, p := range g.Parts {
		sum += p.MeanUs
	}
	return sum
}

// residual returns the microseconds that the stages do not account for. It ignores rounding errors below 1 ns.
func residual(g result.StageGroup) float64 {
	left := g.TotalUs - sumOfParts(g)
	if left < 1e-3 && left > -1e-3 {
		return 0
	}
	return left
}

func hasNotDivided(s *model.Study) bool {
	for _, a := range s.Arms {
		for _, g := range a.StageGroups {
			for _, p := range g.Parts {
				if p.Name == result.PartNotDivided && p.MeanUs != 0 {
					return true
				}
			}
		}
	}
	return false
}

// stageOrder lists the steps of a proposal in order. Table appends unknown steps, sorted by name.
func stageOrder() []string {
	return []string{
		"proposed", "batched", "appended", "writing", "durable", "sent", "received", "follower_writing", "follower_durable",
		"acknowledged", "quorum", "committed", "applied", "answered",
	}
}
