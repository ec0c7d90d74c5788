package overview_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// deployment is a synthetic overview of three regions. With the leader in a region, writes take 10 ms times the
// region's position.
type deployment struct {
	nodes    [3][]uint64 // of east, central and west
	replaced []string
	shares   []result.ClientShare // of several regions of clients
	unknown  int64                // operations of each trial that loses east
	edit     func(*result.Arm)    // changes each arm of the part regions
}

func (d deployment) place(a *result.Arm) {
	a.Topology = &result.Topology{Clients: "east", Places: []result.Place{
		{Name: "east", Nodes: d.nodes[0], RoundTripsUs: []float64{1e3, 9e3, 70e3}},
		{Name: "central", Nodes: d.nodes[1], RoundTripsUs: []float64{9e3, 0, 60e3}},
		{Name: "west", Nodes: d.nodes[2], RoundTripsUs: []float64{70e3, 60e3, 0}},
	}}
	if d.shares != nil {
		a.Topology.Clients = ""
		a.Topology.ClientShares = d.shares
	}
	a.Config["regions"] = map[string]any{"east": len(d.nodes[0]), "central": 1, "west": 1}
	a.Config["system"] = "raftmark"
	a.Config["leader"] = "east"
	if axis, value, _ := strings.Cut(a.Name, "="); axis == "leader" || axis == "lost_region" {
		a.Config[axis] = value
	}
}

func (d deployment) write(dir string) error {
	index := overview.Index{
		Parts:       map[string]string{},
		Compared:    "stack",
		Description: "Our <store>",
		Deployment:  &overview.Deployment{Chosen: "stack=tls/bbr", NodeFile: "transport: tls\n", Replaced: d.replaced},
	}
	part := func(name string) string {
		index.Parts[name] = "a-" + name
		return filepath.Join(dir, "..", index.Parts[name])
	}

	stacks := reporttest.Matrix{Axes: []string{"stack=tls/bbr,quic"}, Runs: 6, Offered: 100, Edit: d.place}
	leaders := reporttest.Matrix{Axes: []string{"leader=east,central,west"}, Runs: 3, Offered: 100}
	leaders.Edit = func(a *result.Arm) {
		d.place(a)
		us := map[any]float64{"east": 10e3, "central": 20e3, "west": 30e3}[a.Config["leader"]]
		for i := range a.SteadyRuns {
			a.SteadyRuns[i].ResponseUs.P50 = &us
		}
		if d.edit != nil {
			d.edit(a)
		}
	}

	losses := reporttest.Small()
	losses.Kind = faultkind.RegionLoss
	losses.Arms = []string{"lost_region=central", "lost_region=west"}
	if len(d.nodes[0]) == 1 {
		losses.Arms = append(losses.Arms, "lost_region=east")
	}
	losses.Amend = func(s *result.Summary, trials *[]result.Trial) {
		for i := range s.Arms {
			d.place(&s.Arms[i])
			s.Arms[i].Faults[0].Under = &result.Steady{ResponseUs: result.Quantiles{N: 99, P50: new(71e3)}}
		}
		for i, t := range *trials {
			if t.Arm == "lost_region=east" {
				(*trials)[i].NewLeader = d.nodes[1][0]
				(*trials)[i].Unknown = d.unknown
			}
		}
	}

	return errors.Join(stacks.Write(part(overview.Latency)), leaders.Write(part(overview.Regions)),
		resulttest.Write(part(overview.RegionLoss), losses), index.Write(dir))
}

func TestDeploymentAnswersByRegion(t *testing.T) {
	t.Parallel()
	const title = "With the leader in east, the p50 latency is 10.0 ms"
	single := [3][]uint64{{1}, {2}, {3}}
	for _, c := range []struct {
		deployment
		title   string
		phrases []string
	}{
		{deployment{nodes: single}, title + "; the cluster survives the loss of any region", []string{
			"| west | 30.0 ms |", "| 71.0 ms | central |", "| east (clients) | 1 | 1 ms | 9 ms | 70 ms |",
			"The other answers are for TLS/BBR.", "transport: tls", "## Where should the leader be?",
		}},
		{deployment{nodes: [3][]uint64{{1, 2}, {3}, {4}}}, title + "; no quorum remains without east", []string{"no quorum"}},
		{deployment{nodes: single, replaced: []string{overview.RegionLoss}}, title, []string{"!| 71.0 ms | central |"}},
	} {
		r := reporttest.Render(t, reporttest.Write(t, c.write))
		if r.Document.Title != c.title {
			t.Errorf("got the title %q, want %q", r.Document.Title, c.title)
		}

		text := strings.Join(strings.Fields(strings.ReplaceAll(reporttest.Read(t, r.Markdown), "**", "")), " ")
		reporttest.Contains(t, text, c.phrases...)
		reporttest.Contains(t, reporttest.Read(t, r.Page), "Our &lt;store&gt;", "!How much does it sustain?")
	}
}

func TestDeploymentAnswersForEachRegionOfClients(t *testing.T) {
	t.Parallel()
	d := deployment{
		nodes:   [3][]uint64{{1}, {2}, {3}},
		shares:  []result.ClientShare{{Name: "east", Share: .7}, {Name: "west", Share: .3}},
		unknown: 50,
	}
	d.edit = func(a *result.Arm) {
		leader := map[any]int{"east": 0, "central": 1, "west": 2}[a.Config["leader"]]
		a.Leaders = []result.RunLeader{{Run: 1, Nodes: d.nodes[leader]}}
		a.Config["load"] = map[string]any{"read_share": 0.0}
		a.Steady.Regions = []result.RegionLatencies{
			{Name: "east", ResponseUs: result.Quantiles{N: 700, P50: new([]float64{11e3, 19e3, 131e3}[leader])}},
			{Name: "west", ResponseUs: result.Quantiles{N: 300, P50: new([]float64{80e3, 70e3, 61e3}[leader])}},
		}
		for i := range a.SteadyRuns {
			a.SteadyRuns[i].Regions = a.Steady.Regions
		}
	}

	r := reporttest.Render(t, reporttest.Write(t, d.write))
	reporttest.Contains(t, r.Document.Title, "the p50 latency is 11.0 ms from east and 80.0 ms from west")
	reporttest.Contains(t, strings.Join(strings.Fields(reporttest.Read(t, r.Markdown)), " "),
		"| east | east | 11.0 ms | 10 ms |", "| east | west | 80.0 ms | 79 ms |", "| central | west | 70.0 ms | 69 ms |",
		"| central | 20.0 ms | 18 ms |", "| west (30% of clients) |", "p50 latency from west",
		"30.7 ms in east, 33.3 ms in central and 109 ms in west")

	markdown := reporttest.Read(t, r.Markdown)
	if strings.Index(markdown, "The same latencies") > strings.Index(markdown, "Operations that failed") {
		t.Errorf("want the tables of the regions and of their clients before the errors, got\n%s", markdown)
	}

	reporttest.Contains(t, strings.Join(strings.Fields(r.Compact), " "), "central west 70.0 ms 69 ms")
	for line := range strings.Lines(r.Compact) {
		if utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) > 80 {
			t.Errorf("got the line %q, want at most 80 columns", line)
		}
	}
}

// Only the host makes east look slower than central.
func TestDeploymentOnABusyHostSaysSo(t *testing.T) {
	t.Parallel()
	d := deployment{nodes: [3][]uint64{{1}, {2}, {3}}, edit: func(a *result.Arm) {
		for i := range a.SteadyRuns {
			if run := &a.SteadyRuns[i]; a.Name == "leader=east" {
				run.Whole = &result.RunLatencies{ResponseUs: run.ResponseUs}
				run.Whole.ResponseUs.P50 = new(25e3)
			}
		}
	}}

	r := reporttest.Render(t, reporttest.Write(t, d.write))
	reporttest.Contains(t, r.Document.Title, "the p50 latency is 25.0 ms (undisturbed: 10.0 ms)")
	reporttest.Contains(t, r.Compact, "25.0 ms (undisturbed: 10.0 ms)", "Undisturbed: without the time")
	reporttest.Contains(t, r.Headline, "Leader in central beats leader in east",
		"on a busy host, which reversed the order")
}

// The waits cover the difference between central and west, but not that between east and central.
func TestDeploymentMarksItsCPUWaitsAndRanksBeyondThem(t *testing.T) {
	t.Parallel()
	d := deployment{nodes: [3][]uint64{{1}, {2}, {3}}, edit: func(a *result.Arm) {
		for i := range a.SteadyRuns {
			run := &a.SteadyRuns[i]
			run.WithoutCPUWait = &result.RunLatencies{ResponseUs: result.Quantiles{P50: new(0.6 * *run.ResponseUs.P50)}}
		}
	}}

	r := reporttest.Render(t, reporttest.Write(t, d.write))
	reporttest.Contains(t, r.Document.Title, "the p50 latency is ≤ 10.0 ms")
	reporttest.Contains(t, strings.Join(strings.Fields(r.Compact), " "), "≤ 30.0 ms", result.ByCPUWait.Reason())
	reporttest.Contains(t, r.Headline, "in east beats leader in central")
}

func TestDeploymentRanksTheLeadersAsItsPartDoes(t *testing.T) {
	t.Parallel()
	d := deployment{nodes: [3][]uint64{{1}, {2}, {3}}, edit: func(a *result.Arm) {
		for i := range a.SteadyRuns {
			run := &a.SteadyRuns[i]
			run.ReadResponseUs = result.Quantiles{N: 100, P50: new(*run.ResponseUs.P50 / 2)}
			run.WriteResponseUs = result.Quantiles{N: 900, P50: new(*run.ResponseUs.P50 + 1e3*float64(1+i))}
			a.Steady.ReadResponseUs, a.Steady.WriteResponseUs = run.ReadResponseUs, run.WriteResponseUs
		}
	}}

	dir := reporttest.Write(t, d.write)
	whole := reporttest.Render(t, dir)
	part := reporttest.Render(t, filepath.Join(dir, "..", "a-"+overview.Regions)).Document
	reporttest.Contains(t, whole.Document.Title, "p50 write latency")
	const finding = "in east beats leader in central, whose p50 latency is 2.00 times as high"
	reporttest.Contains(t, part.Title, finding)
	reporttest.Contains(t, whole.Headline, finding, "include the reads")

	table := strings.TrimPrefix(page.Markdown(page.Document{Arms: part.Arms}), "# \n\n")
	reporttest.Contains(t, reporttest.Read(t, whole.Markdown), table)
}
