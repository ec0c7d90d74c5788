package launch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A system file is a YAML file that describes how to run a system. It selects the build under test through the variable
// {{program}}, so the start command must use that variable.
func TestPlanRejectsSystemFileWithUnusedProgramVariable(t *testing.T) {
	for commandLines, usesProgram := range map[string]bool{
		"start: sh {{program}} {{client.port}}":                           true,
		"start: sh store {{client.port}}":                                 false,
		"start: sh store {{client.port}}\nserver_version: sh {{program}}": false,
	} {
		path := filepath.Join(t.TempDir(), "store.yaml")
		text := "version: 1\nname: store\nvars: {program: store}\nnodes: 1\n" + commandLines +
			"\nwrite: {http: 'PUT /{{key}}', body: '{{value}}'}\nread: {http: 'GET /{{key}}'}\n"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := NewPlan(DefaultScenario, path, nil)
		if (err == nil) != usesProgram || (!usesProgram &&
			!strings.Contains(err.Error(), "store.yaml:3: the variable program is unused")) {
			t.Errorf("%s: got error %v, want an unused-variable error only if the start command lacks {{program}}",
				commandLines, err)
		}
	}
}

func TestPlanNotesThatTheLeaderIsNotPlaced(t *testing.T) {
	p, err := NewPlan(DefaultScenario, "", []string{"leader=2"})
	if err != nil || len(p.Notes) != 1 || !strings.HasPrefix(p.Notes[0], "leader 2 is ignored") {
		t.Errorf("got notes %q and error %v, want one note about the leader", p.Notes, err)
	}
}

func TestPlanNotesThatThresholdsAreNotChecked(t *testing.T) {
	path := filepath.Join(t.TempDir(), "gated.yaml")
	if err := os.WriteFile(path, []byte("thresholds: [errors<1%]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p, err := NewPlan(path, "", nil)
	if err != nil || !strings.Contains(strings.Join(p.Notes, " "), "errors<1%") {
		t.Errorf("got notes %q and error %v, want a note about the threshold", p.Notes, err)
	}
}

func TestPlanPreloadsIfTheReadsNeedIt(t *testing.T) {
	for axis, want := range map[string]bool{"read_share=0.25": true, "read_share=0": false, "load.preload=false": false} {
		if p, err := NewPlan(DefaultScenario, "", []string{axis}); err != nil || p.Workload().Preload != want {
			t.Errorf("%s: got preload = %t and error %v, want %t", axis, p.Workload().Preload, err, want)
		}
	}

	if _, err := NewPlan(DefaultScenario, "", []string{"keys=10000000"}); err == nil {
		t.Error("got no error for reads of more keys than a preload can write")
	}
}

func TestPlanRefusesAllOps(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(path, []byte("all_ops: true\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := NewPlan(path, "", nil); err == nil || !strings.Contains(err.Error(), "all_ops") {
		t.Errorf("got %v, want an error about all_ops", err)
	}
}

func TestPlanRefusesWhatOnlyBenchApplies(t *testing.T) {
	for axes, want := range map[string]string{
		"loss=1%":                   "needs the network lab",
		"rtt=10ms congestion=cubic": "needs the network lab",
		"rate=500/s":                "rate must be left out",
		"program=/bin/true":         "program must be left out",
		"slow_follower=50%":         "slow_follower must be left out",
		"routing=all":               "routing must be left out",
	} {
		if _, err := NewPlan(DefaultScenario, "", strings.Fields(axes)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", axes, err, want)
		}
	}
}

func TestPlanNotesThatLinksAreModeled(t *testing.T) {
	for _, axes := range []string{"link.loss=1%", "rtt=10ms", "loss=1% transport=quic"} {
		p, err := NewPlan(DefaultScenario, "", strings.Fields(axes))
		if err != nil || len(p.Notes) != 1 || !strings.Contains(p.Notes[0], "modeled") {
			t.Errorf("%s: got notes %q and error %v, want one note about the model", axes, p.Notes, err)
		}
	}
}
