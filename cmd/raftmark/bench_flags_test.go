package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/internal/exit"
)

// A flag that would change nothing is refused before anything runs, and the reason is said.
func TestFlagsThatWouldBeIgnoredAreRefused(t *testing.T) {
	for _, c := range []struct{ args, says string }{
		{"bench mixed --trials 3", "--trials: must be left out: the scenario has no faults"},
		{"bench transport --timeout 1s", "--timeout: must be left out: the scenario measures transports alone"},
		{"bench closed -r 500/s", "--rate: must be left out: the scenario is a closed loop"},
		{"bench closed -L read_share=0,0.5", "-L read_share=0,0.5: must be left out: the scenario is a closed loop"},
		{"bench saturation --rate 500/s", "--rate: must be left out: the scenario searches for the knee"},
		{"bench quick -L batch=1,64", "-L batch=1,64: must be left out: only a closed loop proposes in batches"},
		{"bench quick -L keys=10", "did you mean key_dist?"},
		{"bench elections-real -L heartbeat=5ms", "the axis election overwrites it"},
		{"bench quick -L payload=1KiB,1024", "1KiB and 1024 run the same experiment"},
		{"bench quick -q --progress json", "--progress json: must be left out: --quiet"},
		{"bench mixed --threshold outage.p50<1s", "scenario mixed: threshold \"outage.p50<1s\": it was never measured"},
		{"publish --check --png site", "must be left out with --check"},
		{"bench --kill x", "--kill: must be left out without --targets"},
		{"bench --targets a:1 --hosts vm1", "--hosts: must be left out with --targets"},
		{"bench --targets a:1 --kill x --start y -L heartbeat=20ms", "must be left out: the servers are a service"},
		{"bench members --targets a:1 --kill x --start y", "course is set: must be left out with placement service"},
		{"bench quick --targets a:1,b:1,c:1 --start y", "fault leader-kill: lacks the command that kills a server (--kill)"},
		{"compare --anyway result", "--anyway: must be left out with one result"},
	} {
		var stdout, stderr bytes.Buffer
		got := run(t.Context(), strings.Fields(c.args), &stdout, &stderr)
		if got != int(exit.UsageError) || !strings.Contains(stderr.String(), c.says) {
			t.Errorf("%s: exit code %d, %q; want 2 and %q", c.args, got, stderr.String(), c.says)
		}
	}
}

// The scenario has a delay and a loss of its own.
func TestAProfileReplacesTheLinkOfAScenario(t *testing.T) {
	f := benchFlags{axes: []string{"link.loss=0", "link.profile=ocean"}}
	s, err := f.scenario(&cobra.Command{}, "network")
	if err != nil {
		t.Fatal(err)
	}
	arms, err := bench.Arms(s)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := arms[0].Scenario.Link.String(), "ocean, delay 65ms, jitter 1ms"; got != want {
		t.Errorf("got a link with %s, want %s", got, want)
	}
}

func TestOneFlagCanGiveAnotherAnEffect(t *testing.T) {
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
