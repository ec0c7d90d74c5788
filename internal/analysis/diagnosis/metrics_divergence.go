package diagnosis

import (
	"slices"

	"github.com/raftmark/raftmark/internal/analysis/scraped"
)

// checkClusters names the targets that lead a cluster of their own, and removes them from the other checks. A deposed
// leader can still claim to lead, and the member lists differ during a reconfiguration, so the rule needs both signs.
func (in *inspection) checkClusters() {
	leaders := slices.DeleteFunc(slices.Clone(in.up), func(t target) bool {
		return len(t.Lists[scraped.Members]) == 0 || t.at(0, scraped.IsLeader) != 1 || t.gauge(scraped.IsLeader) != 1
	})
	if len(leaders) < 2 {
		return
	}
	main := slices.MaxFunc(leaders, func(a, b target) int {
		return len(a.Lists[scraped.Members]) - len(b.Lists[scraped.Members])
	})
	for _, t := range leaders {
		if own := t.Lists[scraped.Members]; !slices.Equal(own, main.Lists[scraped.Members]) {
			in.report(Diverged, t, "it belongs to another cluster than %v: both lead, and their member lists differ "+
				"(%d and %d members)", main, len(own), len(main.Lists[scraped.Members]))
			in.up = slices.DeleteFunc(in.up, func(other target) bool {
				return slices.Equal(other.Lists[scraped.Members], own)
			})
		}
	}
}

// revisionGap compares the revisions of two members in the rounds in which both had applied the same index. A scrape
// is not atomic, so a gap counts only if all those rounds show it. ok is false if there are too few of them.
func revisionGap(a, b target) (gap float64, ok bool) {
	var gaps []float64
	for round := range a.Scrapes {
		applied := a.at(round, scraped.AppliedIndex)
		ours, theirs := a.at(round, scraped.Revision), b.at(round, scraped.Revision)
		if applied > 0 && applied == b.at(round, scraped.AppliedIndex) && ours > 0 && theirs > 0 {
			gaps = append(gaps, ours-theirs)
		}
	}
	if len(gaps) < samplesMin {
		return 0, false
	}
	return max(0, slices.Min(gaps)) + min(0, slices.Max(gaps)), true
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

// checkRevisions names the members that disagree with more members than they agree with.
func (in *inspection) checkRevisions() {
	for _, t := range in.up {
		var differing []target
		agreeing := 0
		for _, other := range in.up {
			if gap, ok := revisionGap(t, other); gap != 0 {
				differing = append(differing, other)
			} else if ok && other.node != t.node {
				agreeing++
			}
		}
		if len(differing) > agreeing {
			gap, _ := revisionGap(t, differing[0])
			in.report(Diverged, t, "at the same applied index, its revision differs from that of %v by %+.0f, so their "+
				"data is inconsistent", differing[0], gap)
		}
	}
}
