package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/race"
)

// A flag that would have no effect is rejected, with the reason, before anything runs.
func TestFlagsThatWouldBeIgnoredAreRefused(t *testing.T) {
	race.SkipSequential(t)
	for _, c := range []struct{ args, substr string }{
		{"bench mixed --trials 3", "--trials: must be left out: the scenario has no faults"},
		{"bench transport --timeout 1s", "--timeout: must be left out: the scenario measures transports alone"},
		{"bench closed -r 500/s", "--rate: must be left out: the scenario is a closed loop"},
		{"bench closed -L read_share=0,0.5", "-L read_share=0,0.5: must be left out: the scenario is a closed loop"},
		{"bench capacity -r 500/s", "--rate: must be left out: the scenario is a closed loop"},
		{"bench quick -c 8 -r 500/s", "--rate: must be left out: the scenario is a closed loop"},
		{"bench saturation -c 8", "--clients: must be left out"},
		{"bench capacity -c 8,0", "capacity.clients[1] is 0: must be 1 to 65536"},
		{"bench saturation --rate 500/s", "--rate: must be left out: the scenario searches for the knee"},
		{"bench quick -L batch=1,64", "-L batch=1,64: must be left out: only a closed loop in one process proposes"},
		{"bench saturation -L nodes=1 -L transport=tcp,quic", "-L transport=tcp,quic: must be left out"},
		{"bench quick -L payload=1KiB,1024", "1KiB and 1024 run the same experiment"},
		{"bench quick -L rtt=10ms -L link.delay=1ms", "-L rtt=10ms conflicts with -L link.delay=1ms: both set link.delay"},
		{"bench quick -L node.raft.message_entries_max=1 -L batching=on", "both set raft.message_entries_max"},
		{"bench quick -L loss=1% -L link.loss=0", "-L loss=1% conflicts with -L link.loss=0: both set link.loss"},
		{"bench quick -L pipelinig=on,off", "did you mean pipelining?"},
		{"bench quick --no-faults --threshold outage.p50<1s", "outage.p50<1s"},
		{"bench mixed --threshold outage.p50<1s", "scenario mixed: threshold \"outage.p50<1s\": it is not measured"},
		{"publish --check --png site", "must be left out with --check"},
		{"bench --kill x", "--kill: must be used with placement service (--targets)"},
		{"bench leader-isolate --system etcd --hosts a,b,c --ssh false", "links are emulated and cut only on one host"},
		{"bench ../../docs/deployments/us.yaml --system etcd --hosts a,b,c,d,e --ssh false", "regions is set: must be left"},
		{"bench --targets a:1 --hosts vm1", "--hosts: must be left out with placement service"},
		{"bench network --live --dry-run", "--live: must be left out with the network lab"},
		{"bench --targets a:1 --kill x --start y -L heartbeat=20ms", "must be left out: the servers are a service"},
		{"bench members --targets a:1 --kill x --start y", "course is set: must be left out with placement service"},
		{"bench quick --targets a:1,b:1,c:1 --start y", "fault leader-kill: needs a command that kills a server (--kill)"},
		{"compare --anyway result", "--anyway: must be left out with one result"},
	} {
		var stdout, stderr bytes.Buffer
		got := run(t.Context(), strings.Fields(c.args), &stdout, &stderr)
		if got != int(exit.UsageError) || !strings.Contains(stderr.String(), c.substr) {
			t.Errorf("%s: got exit code %d and error %q, want exit code 2 and an error that contains %q", c.args, got,
				stderr.String(), c.substr)
		}
	}
}

func TestClientsFlagSelectsClosedLoopInEveryPlacement(t *testing.T) {
	race.SkipSequential(t)
	for _, args := range []string{"quick", "mixed", "capacity --system raftmark"} {
		if !runsHere(args) {
			continue
		}
		var stdout, stderr bytes.Buffer
		if got := run(t.Context(), strings.Fields("bench --dry-run -c 2,8 "+args), &stdout, &stderr); got != 0 ||
			strings.Contains(stderr.String(), "no effect") {
			t.Errorf("%s: got exit code %d and the output %q, want 0 and no ignored key", args, got, stderr.String())
		}
	}
	s, err := bench.LoadScenario("capacity")
	if err != nil {
		t.Fatal(err)
	}
	if on := scenario.OnService(s, 3); on.Validate() != nil || on.Capacity == nil {
		t.Errorf("on a service: got the section %v and the error %v", on.Capacity, on.Validate())
	}
}

// The built-in scenario "network" sets a link delay and loss. A link profile replaces both.
func TestLinkProfileOverridesScenarioLinkSettings(t *testing.T) {
	f := benchFlags{axes: []string{"link.loss=0", "link.profile=ocean"}}
	s, err := f.scenario(&cobra.Command{}, "network")
	if err != nil {
		t.Fatal(err)
	}
	arms, err := scenario.Arms(s)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := arms[0].Scenario.Link.String(), "ocean, delay 65ms, jitter 1ms"; got != want {
		t.Errorf("link settings: got %s, want %s", got, want)
	}
}

// A system file describes how to run an external system. If the file defines a variable named loss, -L loss sets that
// variable instead of the packet loss.
func TestSystemVariableNamedLossOverridesLossAxis(t *testing.T) {
	const systemTemplate = "version: 1\nname: own\nvars: {%[1]s: x}\nports: [client]\nstart: server {{%[1]s}}\n" +
		"write: {resp: 'SET {{key}} {{value}}'}\nread: {resp: 'GET {{key}}'}\n"
	for _, c := range []struct {
		variable, axes, want string
		wantNeedsLab         bool
	}{
		{"loss", "loss=a,b", "loss=b: b, 0", false},
		{"loss", "link.loss=0,1% loss=a,b", "link.loss=1%,loss=b: b, 0.01", true},
		{"other", "loss=0,1%", "link.loss=1%: , 0.01", true},
	} {
		f := benchFlags{axes: strings.Fields(c.axes), noFaults: true}
		f.system.names = []string{filepath.Join(t.TempDir(), "own.yaml")}
		if err := os.WriteFile(f.system.names[0], fmt.Appendf(nil, systemTemplate, c.variable), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := f.scenario(&cobra.Command{}, "quick")
		if err != nil {
			t.Fatal(err)
		}
		arms, _ := scenario.Arms(s) // f.scenario has already validated the arms (one per axis value)
		lastArm := arms[len(arms)-1]
		got := fmt.Sprintf("%s: %s, %v", lastArm.Name, lastArm.Scenario.Vars["loss"], lastArm.Scenario.Link.Loss)
		if got != c.want || scenario.InLab(s) != c.wantNeedsLab {
			t.Errorf("case %+v: got last arm %q and NeedsLab = %v", c, got, scenario.InLab(s))
		}
	}
}

func TestNoFaultsFlagRemovesFaultsFromScenario(t *testing.T) {
	f := benchFlags{noFaults: true}
	s, err := f.scenario(&cobra.Command{}, "leader-disk-slow")
	if err != nil || len(s.Faults) > 0 || len(f.notes) > 0 {
		t.Errorf("got faults %v, notes %q, error %v; want no faults, notes or error", s.Faults, f.notes, err)
	}
}

// bench rejects an axis that has no effect, but decides that only after it has applied all -L flags to the scenario.
func TestInterdependentAxesAreAccepted(t *testing.T) {
	for name, axes := range map[string][]string{
		"quick":      {"keys=10,20", "key_dist=uniform"},
		"saturation": {"nodes=1", "transport=tcp"},
		"failover":   {"stack=tls,quic"},
	} {
		f := benchFlags{axes: axes}
		if _, err := f.scenario(&cobra.Command{}, name); err != nil {
			t.Errorf("%s with %v: %v", name, axes, err)
		}
	}
}

func TestScenarioIsValidatedAfterFlagsAreApplied(t *testing.T) {
	race.SkipSequential(t)
	const sequentialKeysYAML = "load: {key_dist: sequential, keys: 500}"
	const electionAxisYAML = "axes: {election: [1s..2s/10ms, 1s..2s/20ms, 2s..3s/10ms]}"
	for _, c := range []struct {
		scenario, flags string // scenario is the name of a built-in scenario, or the text of a scenario file
		code            exit.Code
		wantSubstrings  []string
	}{
		{sequentialKeysYAML, "-L key_dist=uniform,zipfian", exit.OK, []string{"of 2 arms"}},
		{sequentialKeysYAML, "-L nodes=3,5", exit.OK, []string{"load.keys has no effect"}},
		{"quick", "-L keys=10", exit.OK, []string{"did you mean key_dist?"}},
		{"load: {read_share: 1, preload: false}", "--payload 1KiB", exit.OK, []string{"--payload has no effect"}},
		{"elections-real", "-L heartbeat=5ms", exit.OK, []string{"set it there, as election=MIN..MAX/HEARTBEAT"}},
		{"mixed", "-L nodes=1 -L link.delay=1ms", exit.OK, []string{"sends no messages between nodes\n"}},
		{"quick", "-L transport=tcp,tls -L stack=quic", exit.OK, []string{"of 1 arm,", "replaces the axis transport"}},
		{"quick", "-L log=pebble,segments -L durability=fsync,none", exit.OK, []string{"replaces the axis log"}},
		{"standard", "--threshold outage.p95<1s", exit.OK, []string{"p95 needs 72 trials of leader-kill"}},
		{"nodes: 1\ntransport: tls", "-L nodes=3,5", exit.OK, []string{"of 2 arms"}},
		{"nodes: 1\naxes: {transport: [tcp, tls]}", "-L nodes=3", exit.OK, []string{"of 2 arms"}},
		{"nodes: 1\naxes: {transport: [tcp, tls]}", "-L log=segments", exit.UsageError, []string{":2: axes.transport"}},
		{electionAxisYAML, "-L heartbeat=30ms,40ms", exit.OK, []string{"of 4 arms", "reduced to 1s..2s/10ms,2s..3s/10ms"}},
		{"saturation", "-L nodes=1", exit.OK, []string{"of 1 arm,", "saturation: the axis transport is reduced to tcp"}},
		{"saturation", "-L nodes=1,3", exit.OK, []string{"of 4 arms"}},
		{"slow-links", "-L nodes=1", exit.OK, []string{"of 1 arm,", "loss is reduced to 0", "link.delay has no effect"}},
		{"payload", "-L read_share=1 --preload=false", exit.OK, []string{"of 1 arm,", "the axis payload is reduced to 64B"}},
		{"failover", "-L stack=quic", exit.OK, []string{"of 1 arm,", "-L stack=quic replaces the axis transport"}},
		{"quick", "-L batching=on,off -L rtt=0,10ms", exit.OK, []string{"1 run of 4 arms", "\n  batching=off,rtt=10ms\n"}},
		{"batching", "-L pipelining=on,off", exit.OK, []string{"of 8 arms", "replaces the axis inflight_messages_max"}},
		{"saturation", "-L rtt=0,10ms -L slo_p99=50ms", exit.OK, []string{"of 4 arms"}},
		{"quick", "-L stack=tls/bbr,quic -L link.delay=15ms", exit.OK, []string{"does not see the delay"}},
		{"quick", "--no-faults -L stack=tls,quic -L rtt=30ms --budget 40s", exit.OK, []string{"too short for a confidence"}},
		{"quick", "-L durability=fsync,none -L log=pebble,segments", exit.OK, []string{"of 4 arms"}},
	} {
		name := c.scenario
		if strings.Contains(name, ":") {
			name = filepath.Join(t.TempDir(), "s.yaml")
			if err := os.WriteFile(name, []byte(c.scenario), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var out bytes.Buffer
		got := run(t.Context(), append([]string{"bench", "--dry-run", name}, strings.Fields(c.flags)...), &out, &out)
		for _, want := range c.wantSubstrings {
			if got != int(c.code) || !containsWrapped(out.String(), want) {
				t.Errorf("scenario %q, flags %s: got exit code %d and output %q, want exit code %d and output that contains %q",
					c.scenario, c.flags, got, out.String(), c.code, want)
			}
		}
	}
}

func TestFlagsThatChangeMoreThanTheySayGetANote(t *testing.T) {
	long := filepath.Join(t.TempDir(), "long.yaml")
	if err := os.WriteFile(long, []byte("steady: 1m\naxes: {transport: [tcp, tls]}\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	wantRun(t, 0, "--budget leaves out the report's section Over time", "bench", long, "--budget", "1h", "--dry-run")
	for args, note := range map[string]string{
		"quick -q --progress json":                       "--progress has no effect",
		"hour --no-faults":                               "--duration sets its length",
		"latency -d 10m":                                 "--interleave runs keeps it",
		"quick --no-faults --trials 2":                   "--trials has no effect",
		"quick --no-faults --trials 2 --system raftmark": "--trials has no effect",
		"quick -c 8":                                     "--clients replaces the open loop",
		"latency --budget 5m":                            "--budget chooses the length of a run",
	} {
		if !runsHere(args) {
			continue
		}
		wantRun(t, 0, note, strings.Fields("bench --dry-run "+args)...)
	}
	wantRun(t, 0, "mixed", "bench", "mixed", "--dry-run", "--no-faults") // it has no faults
	wantRun(t, 0, "1 run of 1 arm", "bench", "quick", "--dry-run", "--hosts", "", "--budget", "0s", "-L", "transport=tcp")
}
