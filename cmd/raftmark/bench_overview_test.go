package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/race"
)

// bench overview runs a fixed sequence of scenarios, called parts. Each case injects an event into one part, and checks
// which scenarios run and the exit code.
func TestOverviewRunsItsParts(t *testing.T) {
	const allScenarios = "latency batching-pipelining standard sustained " +
		"capacity@[2000/s 5000/s 10000/s 15000/s 20000/s] failover-loaded@10000/s"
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
		{overview.Sustained, "no throughput", "latency batching-pipelining standard sustained capacity", exit.Invalid},
		{overview.Batching, "interrupt", "latency batching-pipelining", exit.Interrupted},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var scenariosRun []string
		cmd := newOverviewCommand(func(_ context.Context, o bench.Options) (bench.Outcome, error) {
			scenariosRun = append(scenariosRun, o.Scenario.Name)
			if o.Scenario.Name == overview.Loaded {
				scenariosRun[len(scenariosRun)-1] += "@" + o.Scenario.Load.Rate.String()
			}
			if o.Scenario.Capacity != nil && o.Scenario.Open != nil {
				scenariosRun[len(scenariosRun)-1] += fmt.Sprint("@", o.Scenario.Open.Rates)
			}

			summary := result.Summary{
				Verdict: result.VerdictOK,
				Arms:    []result.Arm{{Closed: []result.ClosedPoint{{PerS: 20_049}}}},
			}

			switch {
			case o.Scenario.Name != c.affectedPart:
			case c.event == "error":
				return bench.Outcome{}, errors.New("no disk")
			case c.event == "no throughput":
				summary.Arms[0].Closed = nil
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
	wantRun(t, 0, "overview: 6 parts, expected duration 4m", "bench", "overview", "--dry-run")
	wantRun(t, 2, `name "quick": must be the part that it replaces`, "bench", "overview", "--dry-run", "quick")
	wantRun(t, 2, "its parts are latency, batching-pipelining", "list", "scenarios", "overview")
	wantRun(t, 2, "-L nodes=3,5: must have one value, because the overview already compares log", "bench", "overview",
		"--dry-run", "-L", "log=pebble,segments", "-L", "nodes=3,5")
	wantRun(t, 2, "--profile", "bench", "overview", "--dry-run", "--profile", "bogus")
	wantRun(t, 2, "--rate", "bench", "overview", "--dry-run", "--rate", "fast")
	wantRun(t, 2, "is not measured", "bench", "overview", "--dry-run", "--no-faults", "--threshold", "outage.p50<1s")
	wantRun(t, 2, "program ./missing", "bench", "overview", "--dry-run", "-L", "program=./missing")
}

func TestOverviewDryRunPrintsTheHostsOnce(t *testing.T) {
	var out bytes.Buffer
	o := &overviewCommand{sizes: overviewSizes{remote: &bench.HostsFound{}}}
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetOut(&out)
	o.bind(cmd)
	if err := cmd.ParseFlags([]string{"--hosts", "local,local,local"}); err != nil {
		t.Fatal(err)
	}

	parts, _, err := o.parts(cmd, nil)
	if err == nil {
		err = o.printParts(cmd, parts)
	}
	if err != nil {
		t.Fatal(err)
	}

	tables := strings.Count(out.String(), "clock error")
	if plans := strings.Count(out.String(), "expected duration"); tables != 1 || plans != len(parts) {
		t.Errorf("got %d tables of hosts and %d plans, want 1 and %d:\n%s", tables, plans, len(parts), &out)
	}
}

// overviewParts returns the parts that a command line selects, by name, and the overview's index.
func overviewParts(t *testing.T, args ...string) (map[string]*overviewPart, overview.Index) {
	t.Helper()
	o := &overviewCommand{}
	cmd := &cobra.Command{}
	o.bind(cmd)
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}

	parts, index, err := o.parts(cmd, cmd.Flags().Args())
	cmd.SetContext(t.Context())
	if err == nil {
		err = o.adviseDeployment(cmd, parts, &index)
	}
	if err == nil {
		err = o.sizeForNetwork(cmd, parts, &index)
	}
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}

	named := map[string]*overviewPart{}
	for _, p := range parts {
		named[p.Name] = p
	}
	return named, index
}

func TestOverviewComparesOneAxisInEveryPartThatApplies(t *testing.T) {
	race.SkipSequential(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct{ args, axis, omitted string }{
		{"-L log=pebble,segments", "log", ""},
		{"-L transport=tls,quic --no-faults", "transport", "failover-loaded standard"},
		{"-L stack=quic,quic/fec -L rtt=50ms -L loss=1%", "stack", "batching-pipelining"},
		{"-L program=" + self + ",/bin/sh", "program", "batching-pipelining"},
		{"--system etcd,raftmark", "system", "batching-pipelining"},
	} {
		parts, index := overviewParts(t, strings.Fields(c.args)...)
		if got := strings.Join(slices.Sorted(maps.Keys(index.Omitted)), " "); got != c.omitted || index.Compared != c.axis {
			t.Errorf("%s: compares %q and omits %v, want %s and %s", c.args, index.Compared, index.Omitted, c.axis, c.omitted)
		}
		for name, p := range parts {
			if len(p.Axes[c.axis]) != 2 || (len(p.Axes) > 1 && name != overview.Batching) {
				t.Errorf("%s: %s has the axes %v", c.args, name, p.Axes)
			}
		}
	}
}

func TestOverviewGivesEachThresholdToOnePart(t *testing.T) {
	race.SkipSequential(t)
	for _, c := range []struct {
		threshold, want string
		compared        bool
	}{
		{threshold: "throughput>1000", want: overview.Sustained},
		{threshold: "throughput>1000", want: overview.Capacity, compared: true},
		{threshold: "cpu<1ms", want: overview.Capacity},
		{threshold: "service.p99<1s", want: overview.Capacity},
		{threshold: "response.p50<1s", want: overview.Latency},
		{threshold: "outage.p50<1s", want: overview.Standard},
	} {
		threshold, err := bench.ParseThreshold(c.threshold)
		if err != nil {
			t.Fatal(err)
		}

		parts, _ := overviewParts(t)
		err = assignThresholds(slices.Collect(maps.Values(parts)), []bench.Threshold{threshold}, c.compared)
		for name, p := range parts {
			if err != nil || (len(p.Thresholds) == 1) != (name == c.want) {
				t.Errorf("%+v: %s has the thresholds %v (%v)", c, name, p.Thresholds, err)
			}
		}
	}
}

func TestOverviewAppliesFlagsWhereTheyHaveAnEffect(t *testing.T) {
	race.SkipSequential(t)
	parts, index := overviewParts(t, strings.Fields("-r 300 -c 32 --payload 1KiB --trials 9 --budget 2m -L rtt=40ms")...)
	if len(index.Omitted) > 0 {
		t.Fatalf("omitted: %v", index.Omitted)
	}

	latency := parts[overview.Latency]
	capacity := parts[overview.Capacity]
	standard := parts[overview.Standard]
	got := fmt.Sprint(latency.Load.Rate, latency.Capacity, latency.Budget, capacity.Capacity.Clients, capacity.Budget,
		capacity.Load.Payload, standard.Load.Rate, standard.Faults[0].Trials, standard.Budget,
		parts[overview.Sustained].Capacity.Clients)
	if want := "300/s <nil> 1m0s [32] 1m0s 1024B 300/s 9 0s [32]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestOverviewSettingAppliesToPartsThatDoNotVaryIt(t *testing.T) {
	all, _ := overviewParts(t, "-L", "transport=quic", "-L", "log=segments")
	for _, s := range all {
		varies := s.Name != overview.Batching && s.Name != overview.Sustained
		if s.Log != "segments" || varies != (len(s.Axes["transport"]) > 1) || (!varies && s.Transport != "quic") {
			t.Errorf("%s: got log %s, transport %s and axes %v", s.Name, s.Log, s.Transport, s.Axes)
		}
	}
}

func TestOverviewShowsASilentFailureNextToTheCrash(t *testing.T) {
	for args, want := range map[string]string{
		"-L log=segments":        "[leader-kill leader-pause]",
		"-L node.reads=lease":    "[leader-kill leader-pause]",
		"--system etcd,raftmark": "[leader-kill leader-pause]",
		"--system etcd":          "[leader-kill]",
	} {
		parts, _ := overviewParts(t, strings.Fields(args)...)
		var kinds []string
		for _, plan := range parts[overview.Standard].Faults {
			kinds = append(kinds, plan.Kind)
		}
		if got := fmt.Sprint(kinds); got != want {
			t.Errorf("%s: got the faults %s, want %s", args, got, want)
		}
	}
}

func TestCustomPartObeysFlagsAndCannotNameAProgram(t *testing.T) {
	file := filepath.Join(t.TempDir(), "mine.yaml")
	write := func(text string) {
		if err := os.WriteFile(file, []byte("name: standard\n"+text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("faults: [{kind: leader-kill}]\n")
	if parts, _ := overviewParts(t, file, "--no-faults"); len(parts[overview.Standard].Faults) > 0 {
		t.Error("--no-faults left the faults of a custom part")
	}
	write("program: /bin/sh\n")
	wantRun(t, 2, "program: must be given with -L", "bench", file, "--dry-run")
}

func TestLoadedPartFollowsTransportsOfCustomSustainedPart(t *testing.T) {
	file := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(file, []byte("name: sustained\ntransport: quic\ncapacity: {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	all, _ := overviewParts(t, file)
	if loaded := all[overview.Loaded]; loaded.Transport != "quic" {
		t.Errorf("got the last part %s over %s, want %s over quic", loaded.Name, loaded.Transport, overview.Loaded)
	}
}

func TestDurationDoesNotShortenTheHeadline(t *testing.T) {
	parts, _ := overviewParts(t, "-d", "5s")
	if got := fmt.Sprint(parts[overview.Sustained].Steady, parts[overview.Capacity].Steady); got != "30s 5s" {
		t.Errorf("got %s for sustained and capacity, want 30s 5s", got)
	}
}

func TestSearchIsAPartOnlyWithItsFile(t *testing.T) {
	if parts, index := overviewParts(t); parts[overview.Throughput] != nil || len(index.Omitted) > 0 {
		t.Errorf("got the parts %v and the omissions %v, want no search and no omission", parts, index.Omitted)
	}

	dir := writeFiles(t, map[string]string{"mine.yaml": "name: throughput\nsaturation: {}\n"})
	parts, _ := overviewParts(t, filepath.Join(dir, "mine.yaml"), "-L", "slo_p99=70ms")
	if search := parts[overview.Throughput]; search.Saturation.SLOP99.String() != "70ms" || len(parts) != 7 {
		t.Errorf("got %d parts and the search %+v, want 7 and an objective of 70ms", len(parts), search.Saturation)
	}
}

// Every flag that the advice of a finding names must exist, also in the overview.
func TestFindingAdviceNamesOnlyOverviewFlags(t *testing.T) {
	flags := newOverviewCommand(nil).Flags()
	for _, kind := range finding.Catalog() {
		for _, flag := range regexp.MustCompile(`--([a-z-]+)`).FindAllStringSubmatch(kind.Advice+finding.AdviceOverload, -1) {
			if flags.Lookup(flag[1]) == nil {
				t.Errorf("the advice for finding %s names the flag %s, which the overview command rejects", kind.Code, flag[0])
			}
		}
	}
}
