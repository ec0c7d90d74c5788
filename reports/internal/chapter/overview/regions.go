package overview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

func regionOutageKey() analysis.Key {
	return analysis.Key{Name: metric.Outage, At: faultkind.RegionLoss}
}

// placeOf returns the place that distinguishes an arm: that of its leader or of its lost region. It returns "" if
// neither is an axis.
func placeOf(a *model.Arm) string {
	axes, _ := analysis.Axes(a.Name)
	switch {
	case slices.Contains(axes, "lost_region"):
		return a.Settings()["lost_region"]
	case slices.Contains(axes, "leader"):
		return leaderPlace(a)
	}
	return ""
}

// leaderPlace returns the place to which an arm's leader was moved, as its topology names it, or "".
func leaderPlace(a *model.Arm) string {
	leader := a.Settings()["leader"]
	if node, err := strconv.ParseUint(leader, 10, 64); err == nil {
		return cmp.Or(a.Topology.PlaceOf(node), "node "+leader)
	}
	return leader
}

// leaderPhrase returns "leader in east" or "leader at node 3", or "" if the arm's leader was not placed.
func leaderPhrase(a *model.Arm) string {
	switch place := leaderPlace(a); {
	case place == "":
		return ""
	case a.Config["regions"] == nil:
		return "leader at " + place
	default:
		return "leader in " + place
	}
}

// writeKeys returns the p50 and the p99 of the writes. Only a load that also has reads measures them apart.
func (p Part) writeKeys() (p50, p99 analysis.Key) {
	if p50 = (analysis.Key{Name: metric.WriteResponseP50}); p.valid() && p.has(p50) {
		return p50, analysis.Key{Name: metric.WriteResponseP99}
	}
	return analysis.Key{Name: metric.ResponseP50}, analysis.Key{Name: metric.ResponseP99}
}

// leaderPlaces describes the clients' latency with the leader in each place. It ranks the places by the metrics of the
// part's own report, so that both pages have the same finding, ratios and intervals.
func (p Part) leaderPlaces() content {
	c := content{metrics: p.Chapter.Metrics, load: p.offered()}
	c.lead = "A write takes the clients' round trip to the leader, and the leader's round trip to its nearest quorum."
	if p50, _ := p.writeKeys(); p50.Name == metric.WriteResponseP50 {
		c.lead += " The latencies of this comparison include the reads."
	}
	c.lead = sentences(meanTripsSentence(layout.Topology(p.Study)), c.lead)
	return c
}

// meanTripsSentence states the mean round trips of a write with the leader in each region, by which the overview
// chooses one. It returns "" unless the clients are in several regions.
func meanTripsSentence(t *result.Topology) string {
	if t == nil || t.ClientShares == nil {
		return ""
	}

	var means []string
	for _, place := range t.Places {
		if len(place.Nodes) == 0 {
			continue
		}
		if path, ok := t.WritePath(place.Nodes[0], ""); ok {
			means = append(means, fmt.Sprintf("%.4g ms in %s", 1000*path.Mean().Seconds(), place.Name))
		}
	}
	return "By the leader's place, the mean round trips of all clients' writes are " + format.Listed(means) + "."
}

// regionLoss describes the outage after the loss of each region. The arms are no alternatives, so they are not ranked.
func (p Part) regionLoss() content {
	c := content{metrics: []analysis.Key{regionOutageKey()}, subject: "outage", load: p.offered(), form: listed}
	c.lead = sentences("The region's hosts fall silent, without resetting their connections. If the leader is elsewhere, "+
		"writes continue with the nearest quorum that remains.", noQuorumSentence(layout.Topology(p.Study)),
		p.clientErrors())
	c.charts = []page.Block{bars{
		id:      "region-outages",
		title:   "Outage after the loss of a region",
		axis:    "outage",
		caption: "The outage is the longest time between two acknowledged writes, which is never 0 at a finite rate.",
		key:     regionOutageKey(),
	}.of(p)}
	return c
}

func noQuorumSentence(t *result.Topology) string {
	if names := t.Indispensable(); len(names) > 0 {
		return "No quorum remains without " + strings.Join(names, " or ") + "."
	}
	return ""
}

// newLeaders names the regions of the nodes that took over in an arm's trials, or returns "". If they differ, it says
// how often each did.
func (p Part) newLeaders(a *model.Arm) string {
	if a.Config["regions"] == nil {
		return ""
	}

	wins := map[string]int{}
	for _, t := range p.Trials {
		if place := a.Topology.PlaceOf(t.NewLeader); t.Arm == a.Name && place != "" {
			wins[place]++
		}
	}

	places := slices.Sorted(maps.Keys(wins))
	slices.SortStableFunc(places, func(x, y string) int { return wins[y] - wins[x] })
	if len(places) > 1 {
		for i, place := range places {
			places[i] = fmt.Sprintf("%s (%d×)", place, wins[place])
		}
	}
	return strings.Join(places, " or ")
}

// clientErrors says how many operations of a deployment's trials got no acknowledgement, or returns "".
func (p Part) clientErrors() string {
	if !p.deployment || len(p.Trials) == 0 {
		return ""
	}

	var lost, all int64
	for _, t := range p.Trials {
		lost += t.Failed + t.Unknown + t.Shed
		all += t.Failed + t.Unknown + t.Shed + t.OK
	}
	if lost == 0 {
		return "The clients retried, and all their operations were acknowledged."
	}
	return "Despite retries, " + format.Grouped(lost) + " of " + format.Grouped(all) + " operations were not acknowledged."
}

// regions joins the parts that have an arm for each place.
type regions struct {
	topology       *result.Topology // nil if the places do not differ
	named          bool             // the places are regions, and not single nodes
	systems        []string         // in the order of the arms
	leaders, fails Part
	home           *model.Arm // an arm with the leader in its usual place, or nil
}

func regionsOf(named map[string]Part) regions {
	g := regions{leaders: named[overview.Regions], fails: named[overview.RegionLoss]}
	for _, name := range []string{overview.Latency, overview.Standard, overview.RegionLoss, overview.Regions} {
		if p := named[name]; p.Study != nil && len(p.Stored().Arms) > 0 {
			g.home = p.Stored().Arms[0]
			g.topology = g.home.Topology
			g.named = g.home.Config["regions"] != nil
			g.systems = format.DistinctOf(p.Stored().Arms, (*model.Arm).System)
			break
		}
	}
	return g
}

// armAt returns the part's arm for a system and a place, even an invalid one, or nil.
func (p Part) armAt(system, place string) *model.Arm {
	if p.Study == nil {
		return nil
	}

	for _, a := range p.Stored().Arms {
		if a.System() == system && placeOf(a) == place {
			return a
		}
	}
	return nil
}

// title states the latency with the leader in its usual place, and whether the cluster survives the loss of each
// region. It returns "" if the places were not measured, or if systems are compared.
func (g regions) title() string {
	if !g.leaders.valid() || len(g.systems) != 1 {
		return ""
	}

	key, _ := g.leaders.writeKeys()
	a := g.leaders.armAt(g.systems[0], leaderPlace(g.home))
	if a == nil || a.Overloaded || g.leaders.text(a, key) == "" {
		return ""
	}

	latency := cmp.Or(g.latencyByClients(a, key), g.leaders.text(a, key))
	title := "With the " + leaderPhrase(a) + ", the " + answer.MetricLabel(g.leaders.Study, key) + " is " + latency
	if clause := g.survival(); clause != "" && page.FitsTitle(title+"; "+clause) {
		title += "; " + clause
	}
	return title
}

// latencyByClients states an arm's latency for each region of the clients, or for the nearest and the farthest if there
// are more than two. It returns "" unless there are several, and all have a value.
func (g regions) latencyByClients(a *model.Arm, key analysis.Key) string {
	clients := slices.Clone(g.clientShares())
	unknown := func(c result.ClientShare) bool { return g.leaders.text(a, key.From(c.Name)) == "" }
	if len(clients) == 0 || slices.ContainsFunc(clients, unknown) {
		return ""
	}

	slices.SortStableFunc(clients, func(x, y result.ClientShare) int {
		first, _ := g.leaders.value(a, key.From(x.Name))
		second, _ := g.leaders.value(a, key.From(y.Name))
		return cmp.Compare(first.Value, second.Value)
	})
	stated := func(c result.ClientShare) string { return g.leaders.text(a, key.From(c.Name)) + " from " + c.Name }
	if len(clients) == 2 {
		return stated(clients[0]) + " and " + stated(clients[1])
	}
	return "between " + stated(clients[0]) + " and " + stated(clients[len(clients)-1])
}

// clientShares returns the regions of the clients, or nil unless there are several.
func (g regions) clientShares() []result.ClientShare {
	return cmp.Or(g.topology, &result.Topology{}).ClientShares
}

// survival says which regions the cluster needs. That it survives the loss of any is said only if all were measured.
func (g regions) survival() string {
	if names := g.topology.Indispensable(); g.named && len(names) > 0 {
		return "no quorum remains without " + strings.Join(names, " or ")
	}
	if !g.fails.valid() || g.topology == nil {
		return ""
	}

	for _, place := range g.topology.Places {
		a := g.fails.armAt(g.systems[0], place.Name)
		survived := a != nil && g.fails.Results.Arm(a.Name).Status == result.StatusOK && len(a.Censored) == 0
		if len(place.Nodes) > 0 && !survived {
			return ""
		}
	}
	return "the cluster survives the loss of any region"
}
