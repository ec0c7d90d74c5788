package diagnosis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
)

// checkClusters names the targets that lead a cluster of their own, and removes them from the other checks. A deposed
// leader can still claim to lead with an old member list, but it commits nothing.
func (in *inspection) checkClusters() {
	sameList := func(a, b target) bool { return slices.Equal(a.Lists[scraped.Members], b.Lists[scraped.Members]) }
	agreeing := func(t target) int {
		return len(slices.DeleteFunc(slices.Clone(in.up), func(other target) bool { return !sameList(t, other) }))
	}
	leaders := slices.DeleteFunc(slices.Clone(in.up), func(t target) bool {
		return len(t.Lists[scraped.Members]) == 0 || t.at(0, scraped.IsLeader) != 1 || t.gauge(scraped.IsLeader) != 1
	})
	if len(leaders) < 2 {
		return
	}

	main := slices.MaxFunc(leaders, func(a, b target) int { return agreeing(a) - agreeing(b) })
	for _, t := range leaders {
		active := t.growth(scraped.CommitIndex).Sum > 0 || len(t.Lists[scraped.Members]) == 1
		switch {
		case t.node == main.node:
		case active && agreeing(t) < agreeing(main):
			in.report(Diverged, t, "it belongs to another cluster than %v: both lead, and their member lists differ", main)
			in.up = slices.DeleteFunc(in.up, func(other target) bool { return sameList(t, other) })
		default:
			in.doubt("Both %v and %v claim to lead. Check that they belong to one cluster", main, t)
		}
	}
}

// revisionGap compares the revisions of two members in the rounds in which both had applied all entries up to the same
// commit index. A scrape is not atomic, so a gap counts only if it is the same in all those rounds. ok is false if
// there are too few of them.
func revisionGap(a, b target) (gap float64, ok bool) {
	var gaps []float64
	for round := range a.Scrapes {
		index := a.at(round, scraped.CommitIndex)
		ours := a.at(round, scraped.Revision)
		theirs := b.at(round, scraped.Revision)
		if index > 0 && ours > 0 && theirs > 0 && index == b.at(round, scraped.CommitIndex) &&
			index == a.at(round, scraped.AppliedIndex) && index == b.at(round, scraped.AppliedIndex) {
			gaps = append(gaps, ours-theirs)
		}
	}

	switch {
	case len(gaps) < samplesMin:
		return 0, false
	case slices.Min(gaps) == slices.Max(gaps):
		return gaps[0], true
	}
	return 0, slices.Contains(gaps, 0)
}

// revisionsComparable reports whether the revision of each member can be compared with that of another.
func (in *inspection) revisionsComparable() bool {
	return len(in.up) > 0 && !slices.ContainsFunc(in.up, func(t target) bool {
		return !slices.ContainsFunc(in.up, func(other target) bool {
			_, ok := revisionGap(t, other)
			return ok && other.node != t.node
		})
	})
}

// checkRevisions names the members that disagree with most others. Of only two, either can be right.
func (in *inspection) checkRevisions() {
	var pair []target
	causes := len(in.causes)
	for _, t := range in.up {
		var differing []target
		for _, other := range in.up {
			if gap, _ := revisionGap(t, other); gap != 0 {
				differing = append(differing, other)
			}
		}
		switch {
		case 2*len(differing) > len(in.up):
			gap, _ := revisionGap(t, differing[0])
			in.report(Diverged, t, "at the same applied index, its revision differs from that of %v by %+.0f",
				differing[0], gap)
		case len(differing) > 0:
			pair = []target{t, differing[0]}
		}
	}

	if pair != nil && len(in.causes) == causes {
		in.doubt("At the same applied index, the revisions of %v and %v differ", pair[0], pair[1])
	}
}
