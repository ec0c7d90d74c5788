package versus

import (
	"cmp"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

func TestDifferencesInNodeSettingsAreListed(t *testing.T) {
	type values = map[string]string
	arm := func(log string, config, runtime values) *result.Arm {
		config["log_storage"], config["machine"] = log, cmp.Or(config["machine"], "pebble")
		return &result.Arm{
			Config:       map[string]any{"log": log},
			NodeSettings: []result.NodeSettings{{Config: config, Runtime: runtime}},
		}
	}

	base := arm("pebble", values{"raft.hold_max": "4ms"}, values{"GOGC": "100", "udp.gso": "on"})
	for want, fresh := range map[string]*result.Arm{
		"log mem, not pebble; the nodes' GOGC 400, not 100": arm("mem", values{"raft.hold_max": "4ms"},
			values{"GOGC": "400"}),
		"log mem, not pebble; the nodes' machine mem, not pebble": arm("mem",
			values{"raft.hold_max": "4ms", "machine": "mem"}, nil),
		"the nodes' raft.hold_max (none), not 4ms": arm("pebble", values{}, nil), // nodes of an earlier release
		"the nodes' GOGC 50, not 100": { // a transport benchmark
			Config:       base.Config,
			NodeSettings: []result.NodeSettings{{Runtime: values{"GOGC": "50"}}},
		},
		"": {Config: base.Config}, // a result of an earlier release
	} {
		got := changeTexts(variables(&result.Result{}, &result.Result{}, []pair{{base: base, fresh: fresh}}))
		if strings.Join(got, "; ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestGeneratorOfAnEarlierReleaseIsListed(t *testing.T) {
	earlier := &result.Arm{Steady: &result.Steady{}}
	current := &result.Arm{Steady: &result.Steady{}, Connections: connpool.Usage{Max: 9, DepthMax: 1, N: 100}}

	for base, want := range map[*result.Arm]bool{earlier: true, current: false} {
		got := changeTexts(variables(&result.Result{}, &result.Result{}, []pair{{base: base, fresh: current}}))
		if strings.Contains(strings.Join(got, "; "), "four pipelined connections") != want {
			t.Errorf("base with %+v: got changes %q", base.Connections, got)
		}
	}
}
