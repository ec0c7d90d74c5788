package reports_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/site"
	"github.com/raftmark/raftmark/reports/versus"
)

// writeSystems writes an overview with a closed loop, in which raftmark has 23% more throughput and a 38% higher p50.
// A run stores 1.28 MB, which take 1.76 MB of the buffer. It returns the directories of the overview and its part.
func writeSystems(t *testing.T, flushBytes int64, findings ...result.Finding) (dir, part string) {
	t.Helper()
	return writeEditedSystems(t, flushBytes, func(*result.Arm) {}, findings...)
}

// writeEditedSystems is like writeSystems, and lets edit change the runs of each arm.
func writeEditedSystems(t *testing.T, flushBytes int64, edit func(*result.Arm),
	findings ...result.Finding,
) (dir, part string) {
	t.Helper()
	m := reporttest.Matrix{Axes: []string{"system=other,raftmark"}, Runs: 6, Findings: findings}
	m.Systems = []result.System{
		{Arm: "system=other", Name: "other", Driver: "http", Features: "has watches", DriverMaxPerS: 12_000},
		{Arm: "system=raftmark", Name: "raftmark", Driver: "resp", Tuning: []string{"holds writes"}, FlushBytes: flushBytes},
	}
	m.Systems[1].EntryBytes = 48
	m.Edit = func(a *result.Arm) {
		a.Config["capacity"] = map[string]any{"clients": []any{32.0}}
		a.Config["load"] = map[string]any{"key_dist": "hashed", "payload": "128B", "conns": "per-client"}
		a.Safety.Acked = 60_000
		a.Connections.Record(32, 1)
		for run, points := range a.ClosedRuns {
			p := &points[0]
			p.PerS = 3000 + float64(run)
			p.P50Us = 7000 + float64(run)
			if a.Name == "system=raftmark" {
				p.PerS *= 1.23
				p.P50Us *= 1.38
			}
		}
		edit(a)
		a.Closed = result.ClosedMedians(a.ClosedRuns)
	}

	index := overview.Index{
		Parts:    map[string]string{overview.Capacity: "part"},
		Omitted:  map[string]string{},
		Compared: "system",
	}

	for _, name := range []string{overview.Standard, overview.Throughput, overview.Batching, overview.Loaded} {
		index.Omitted[name] = "It is left out."
	}

	dir = reporttest.Write(t, index.Write)
	part = filepath.Join(dir, "part")
	if err := m.Write(part); err != nil {
		t.Fatal(err)
	}
	return dir, part
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// listedCaveats returns the text of a report's complete list of caveats.
func listedCaveats(t *testing.T, r reports.Rendered) string {
	t.Helper()
	return listedCaveatsOf(reporttest.Read(t, r.Markdown))
}

func listedCaveatsOf(markdown string) string {
	_, after, _ := strings.Cut(markdown, "## Caveats\n\n")
	list, _, _ := strings.Cut(after, "\n\n")
	return list
}

func TestCaveatsAccompanyComparedSystemsEverywhere(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	limit := result.NewFinding(finding.GeneratorLimit, 0, nil)
	limit.Arm = "system=raftmark"

	dir, part := writeSystems(t, 2<<20, limit)
	whole := reporttest.Render(t, dir)
	single := reporttest.Render(t, part)

	published := t.TempDir()
	if _, err := site.Publish(t.Context(), published, []string{dir}, site.Options{Thin: true}); err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(part)
	if err != nil {
		t.Fatal(err)
	}

	arms, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}

	overviews, err := versus.CompareOverviews(dir, dir, "", versus.Options{})
	if err != nil {
		t.Fatal(err)
	}

	compared, _ := overviews.Document()

	for place, text := range map[string]string{
		"overview page":   listedCaveats(t, whole),
		"part page":       listedCaveats(t, single),
		"part":            single.Headline,
		"compare":         arms.Text(),
		"comparison page": listedCaveatsOf(page.Markdown(compared)),
	} {
		for _, want := range []string{
			"other has watches", "tuning of raftmark", "http for other", "Each system: up to 32 connections, not pipelined",
			"throughput of raftmark may omit the cost of flushing", "load generator may have limited",
			"it reaches 12,000 ops/s for other",
		} {
			if n := strings.Count(oneLine(text), want); n != 1 {
				t.Errorf("%s: got %q %d times, want once", place, want, n)
			}
		}
	}

	// A preview has the three most serious caveats, and leads to the others.
	// The comparison also warns that both sides are the same measurement.
	if n := len(compared.Cautions) - len(overviews.Warnings); n != 3 || compared.MoreCautions.Href != "#caveats" {
		t.Errorf("got %d caveats and the link %q on the comparison page, want 3 and a link", n, compared.MoreCautions.Href)
	}

	card := reporttest.Read(t, published, "index.html")
	if n := strings.Count(card, `class="caution"`); n != 3 {
		t.Errorf("got %d caveats on the card, want 3", n)
	}

	reporttest.Contains(t, card, "authors wrote this benchmark", `/report/index.html#caveats">`)
	for _, text := range []string{whole.Compact, single.Compact} {
		reporttest.Contains(t, text, "raftmark's authors wrote this benchmark", "more caveats, under “Caveats”")
		if n := strings.Count(text, "\n! "); n != 3 {
			t.Errorf("got %d caveats, want 3:\n%s", n, text)
		}
	}

	reporttest.Contains(t, reporttest.Read(t, whole.Page), "raftmark holds writes", "1.23] not ranked",
		"1.38] not ranked", "in a closed loop (a connection per client)")
	reporttest.Contains(t, whole.Document.Title, "!beats")
}

func TestComparisonOfSystemsGivesBothSidesAndNoAdvice(t *testing.T) {
	t.Parallel()
	dir, part := writeSystems(t, 1_500_000)
	reporttest.Contains(t, oneLine(reporttest.Render(t, dir).Headline), "!Choose", "!Which is better", "!flushing",
		"raftmark beats other, with 1.23 times the throughput; other wins in p50",
		"other beats raftmark, whose p50 latency is 1.38 times as high", "client protocols differ",
		"CPU time of raftmark omit the work that it defers")

	r := reporttest.Render(t, part)
	reporttest.Contains(t, oneLine(r.Compact), "with 1.23 times the throughput; other wins in p50 latency")
	reporttest.Contains(t, reporttest.Read(t, r.Page), "share connections.", "!gRPC")
	reporttest.Contains(t, r.Document.Lead, "other beats raftmark, whose p50 latency is 1.38 times as high")
}

func TestThroughputIsUnrankedOnlyIfTheClientMayLimitTheSlowerSystem(t *testing.T) {
	t.Parallel()
	for system, want := range map[string][]string{
		"other":    {"1.23] not ranked", "1.38] worse", "!raftmark beats"},
		"raftmark": {"1.23] better", "1.38] not ranked", "raftmark beats other"},
	} {
		limit := result.NewFinding(finding.GeneratorLimit, 0, nil)
		limit.Arm = "system=" + system

		dir, part := writeSystems(t, 1_500_000, limit)
		reporttest.Contains(t, oneLine(reporttest.Render(t, dir).Headline),
			append(want, "the client may be the limit", "load generator may have limited")...)
		if system == "raftmark" {
			reporttest.Contains(t, reporttest.Render(t, part).Document.Title, "its p50 latency is worse, but not ranked")
		}
	}
}

func TestLatencyOfComparedSystemsStatesTheShareOfTheClient(t *testing.T) {
	t.Parallel()
	for _, scenario := range []string{"latency", "standard"} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("testdata/systems/20270102T043433Z-"+scenario)); err != nil {
			t.Fatal(err)
		}

		r := reporttest.Render(t, dir)
		reporttest.Contains(t, r.Headline, "its median write takes")
		reporttest.Contains(t, reporttest.Read(t, r.Page), "sends each request to the leader first")
	}
}

// renderStoredComparison renders a copy of a stored overview of etcd and raftmark. That result had no stalls,
// so the copy gets one per arm.
func renderStoredComparison(t *testing.T) reports.Rendered {
	t.Helper()
	need.Checkout(t, "..")
	need.FullSuite(t)
	const name = "20270103T173251Z-"
	root := t.TempDir()
	for _, part := range []string{"overview", "latency", "standard", "capacity"} {
		if err := os.CopyFS(filepath.Join(root, name+part), os.DirFS("testdata/releases/"+name+part)); err != nil {
			t.Fatal(err)
		}
	}

	for _, part := range []string{"latency", "standard"} {
		path := filepath.Join(root, name+part, result.SummaryFile)
		summary := strings.ReplaceAll(reporttest.Read(t, path), `"stall_us":`, `"stalls": 1, "stall_us":`)
		checksums := filepath.Join(root, name+part, "SHA256SUMS")
		if err := errors.Join(os.WriteFile(path, []byte(summary), 0o600), os.Remove(checksums)); err != nil {
			t.Fatal(err)
		}
	}
	return reporttest.Render(t, filepath.Join(root, name+"overview"))
}

func TestUnconfirmedP99OfComparedSystemsIsNotAWin(t *testing.T) {
	t.Parallel()
	reporttest.Contains(t, oneLine(reporttest.Read(t, renderStoredComparison(t).Markdown)),
		"| p99 latency (stalls) | 6.79 ms (1) | 3.52 ms (1) | 0.52 [0.321, 0.84] better |", "inconclusive unless marked",
		"!whose p99", "!times the p99")
}

func TestOutageAnswerHasNoCautionsAboutLatency(t *testing.T) {
	t.Parallel()
	cautions := map[string]string{}
	for _, a := range renderStoredComparison(t).Document.Answers {
		cautions[a.Question] = strings.Join(a.Findings[0].Cautions, " ")
	}
	reporttest.Contains(t, cautions[overview.QuestionLatency], "The latency of raftmark may omit", "varies widely",
		"Stalls of")
	reporttest.Contains(t, cautions[overview.QuestionFailover], "!latenc", "!Stalls of")
}

func TestLatenciesAreComparedAtEqualClientsIfThePeaksDiffer(t *testing.T) {
	t.Parallel()
	dir, _ := writeEditedSystems(t, 1_500_000, func(a *result.Arm) {
		for run, points := range a.ClosedRuns {
			more := points[0]
			more.Proposers *= 4
			more.PerS *= map[string]float64{"system=other": 0.5, "system=raftmark": 2}[a.Name]
			a.ClosedRuns[run] = []result.ClosedPoint{points[0], more}
		}
	})
	reporttest.Contains(t, oneLine(reporttest.Render(t, dir).Headline), "with 2.46 times the peak throughput",
		"Throughput with 32 to 128 clients", "p50 with 32 clients 7.00 ms 9.66 ms", "!p50 with 128 clients")
}

func TestOnlySystemsOnOneHostAreSaidToShareItsCPUs(t *testing.T) {
	t.Parallel()
	_, part := writeSystems(t, 0)
	for _, remote := range []bool{false, true} {
		r, err := result.Open(part)
		if err != nil {
			t.Fatal(err)
		}
		if remote {
			r.Manifest.Hosts = []result.Host{{Name: "vm1", Node: 1}, {Name: "vm2", Node: 2}, {Name: "vm3", Node: 3}}
		}

		compared, err := versus.CompareArms(r, versus.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(oneLine(compared.Text()), "and one disk"); got == remote {
			t.Errorf("remote = %v: got the caveat about shared CPUs = %v", remote, got)
		}
	}
}

func TestAnotherMarginDoesNotRankUnequalConditions(t *testing.T) {
	t.Parallel()
	r, err := result.Open("testdata/systems/20270102T043433Z-standard")
	if err != nil {
		t.Fatal(err)
	}

	c, err := versus.CompareArms(r, versus.Options{Threshold: .05})
	if err != nil {
		t.Fatal(err)
	}
	reporttest.Contains(t, oneLine(c.Text()), "not ranked in 5 of", "Not ranked, because the election timeouts differ")
}
