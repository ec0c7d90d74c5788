package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
)

// bench overview runs a fixed sequence of scenarios, called parts. Each case injects an event into one part, and checks
// which scenarios run and the exit code. In the event "no knee", the search for the maximum sustainable throughput (the
// knee) finds none.
func TestOverviewRunsItsParts(t *testing.T) {
	const allScenarios = "latency batching-pipelining standard capacity throughput failover-loaded@14000/s"
	for _, c := range []struct {
		affectedPart, event, wantScenarios string
		code                               exit.Code
	}{
		{"", "", allScenarios, exit.OK},
		{overview.Standard, "invalid", allScenarios, exit.Invalid},
		{overview.Standard, finding.KeysSkipped, allScenarios, exit.Invalid},
		{overview.Loaded, finding.LinearizabilityUndecided, allScenarios, exit.Invalid},
		{overview.Standard, "unsafe", allScenarios, exit.Unsafe},
		{overview.Standard, "overload", allScenarios, exit.Invalid},
		{overview.Loaded, "overload", allScenarios, exit.OK},
		{overview.Loaded, "invalid", allScenarios, exit.Invalid},
		{overview.Batching, "error", allScenarios, exit.RunError},
		{overview.Throughput, "no knee", "latency batching-pipelining standard capacity throughput", exit.Invalid},
		{overview.Batching, "interrupt", "latency batching-pipelining", exit.Interrupted},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var scenariosRun []string
		cmd := newOverviewCommand(func(_ context.Context, o bench.Options) (bench.Outcome, error) {
			if scenariosRun = append(scenariosRun, o.Scenario.Name); o.Scenario.Name == overview.Loaded {
				scenariosRun[len(scenariosRun)-1] += "@" + o.Scenario.Load.Rate.String()
			}
			summary := result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{
				{Config: map[string]any{"transport": "quic"}, Saturation: &result.Saturation{MaxPerS: 9000}},
				{Config: map[string]any{"transport": "tcp"}, Saturation: &result.Saturation{MaxPerS: 20_000}},
			}}
			switch {
			case o.Scenario.Name != c.affectedPart:
			case c.event == "error":
				return bench.Outcome{}, errors.New("no disk")
			case c.event == "no knee":
				summary.Arms[1].Saturation.MaxPerS = 0
			case c.event == "overload":
				summary.Verdict = result.VerdictInvalid
				summary.Findings = []result.Finding{{Severity: result.SeverityOverload}}
			case c.event == finding.KeysSkipped || c.event == finding.LinearizabilityUndecided:
				summary.Findings = []result.Finding{{Code: result.FindingCode(c.event), Severity: result.SeverityWarning}}
			case c.event == "interrupt":
				cancel()
			default:
				summary.Verdict = result.Verdict(c.event)
			}
			return bench.Outcome{Dir: o.Dir, Summary: summary}, nil
		})
		var out bytes.Buffer
		dir := t.TempDir()
		cmd.SilenceUsage = true
		cmd.SetArgs([]string{"-o", dir})
		cmd.SetOut(&out)
		cmd.SetErr(io.Discard)
		err := cmd.ExecuteContext(ctx)
		cancel()
		if got := strings.Join(scenariosRun, " "); got != c.wantScenarios || exit.Of(err) != c.code {
			t.Errorf("event %s: ran the scenarios %q with exit code %d (error %v), want the scenarios %q and exit code %d",
				c.event, got, exit.Of(err), err, c.wantScenarios, c.code)
		}
		if want := "report: " + filepath.Join(dir, "report", "index.html") + "\n"; !strings.HasSuffix(out.String(), want) {
			t.Errorf("event %s: got output %q, want output that ends with %q", c.event, out.String(), want)
		}
	}
}

func TestOverviewDryRunAndUsageErrors(t *testing.T) {
	wantRun(t, 0, "overview: 6 parts, expected duration 5m", "bench", "overview", "--dry-run")
	wantRun(t, 2, `name "quick": must be the part that it replaces`, "bench", "overview", "--dry-run", "quick")
	wantRun(t, 2, "its parts are latency, batching-pipelining", "list", "scenarios", "overview")
	wantRun(t, 2, "-L log=pebble,mem: must have one value", "bench", "overview", "--dry-run", "-L", "log=pebble,mem")
}

func TestOverviewSettingAppliesToPartsThatDoNotVaryIt(t *testing.T) {
	o := &overviewCommand{benchFlags: benchFlags{axes: []string{"transport=quic", "log=segments"}}}
	all, err := o.scenarios(newOverviewCommand(nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		varies := s.Name == overview.Latency || s.Name == overview.Standard || s.Name == overview.Capacity
		if s.Log != "segments" || varies != (len(s.Axes["transport"]) > 1) || !varies && s.Transport != "quic" {
			t.Errorf("%s: got log %s, transport %s and axes %v", s.Name, s.Log, s.Transport, s.Axes)
		}
	}
}

func TestLoadedPartFollowsTransportsOfCustomSearch(t *testing.T) {
	file := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(file, []byte("name: throughput\ntransport: quic\nsaturation: {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	all, err := new(overviewCommand).scenarios(newOverviewCommand(nil), []string{file})
	if err != nil {
		t.Fatal(err)
	}
	if loaded := all[len(all)-1]; loaded.Name != overview.Loaded || loaded.Transport != "quic" {
		t.Errorf("got the last part %s over %s, want %s over quic", loaded.Name, loaded.Transport, overview.Loaded)
	}
}

// A finding is an error or warning in a result, with advice on how to fix it. "make bench" runs the overview command,
// which accepts few flags, so the advice must name only those flags. Findings that cannot occur in an overview are
// exempt.
func TestFindingAdviceNamesOnlyOverviewFlags(t *testing.T) {
	flags := newOverviewCommand(nil).Flags()
	for _, kind := range finding.Catalog() {
		isExempt := slices.Contains([]string{finding.HostVersion, finding.HostBuild, finding.ServerDown}, kind.Code) ||
			kind.Code == finding.SafetyUntested || kind.Code == finding.PipelineUntested
		for _, flag := range regexp.MustCompile(`--([a-z-]+)`).FindAllStringSubmatch(kind.Advice+finding.AdviceOverload, -1) {
			if !isExempt && flags.Lookup(flag[1]) == nil {
				t.Errorf("the advice for finding %s names the flag %s, which the overview command rejects", kind.Code, flag[0])
			}
		}
	}
}
