package versus

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestInTurnsKeepsTheSharedSettings(t *testing.T) {
	measured := func(commit, command string, config map[string]any) *result.Result {
		r := &result.Result{Manifest: result.Manifest{Commit: commit, Command: strings.Fields(command)}}
		r.Manifest.Environment.Placement = "process"
		r.Summary.Arms = []result.Arm{{Config: config}}
		return r
	}

	base := measured("a", "", map[string]any{"log": "pebble", "machine": "pebble"})
	const command = "raftmark bench overview -L rtt=50ms -o out -L log=segments -q"
	for _, c := range []struct{ commit, log, machine, want string }{
		{"a", "segments", "pebble", "raftmark bench overview -L rtt=50ms -q -L log=pebble,segments"},
		{"b", "pebble", "pebble", "-q -L program=BASE-EXECUTABLE,NEW-EXECUTABLE"},
		{"a", "segments", "mem", ""},
		{"a", "pebble", "pebble", ""},
	} {
		got := inTurns(base, measured(c.commit, command, map[string]any{"log": c.log, "machine": c.machine}))
		got = strings.ReplaceAll(got, "'", "")
		if !strings.HasSuffix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
