package spacetime

import (
	"bytes"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/raft/rafttest"
	"github.com/raftmark/raftmark/reports/plot"
)

func TestEveryBuiltinScriptIsDrawn(t *testing.T) {
	if len(BuiltinNames()) < 40 {
		t.Fatalf("got the scripts %q", BuiltinNames())
	}
	for _, name := range BuiltinNames() {
		script := rafttest.Script{Chronicle: &chronicle.Recorder{}}
		if err := rafttest.RunScript(&script, bytes.NewReader(Builtin(name))); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		d := Script(name, script.Chronicle.Record())
		if len(d.Logs) < len(d.Nodes) || Describe(name) == "" {
			t.Errorf("%s: got %d logs of %d nodes, and the description %q", name, len(d.Logs), len(d.Nodes), Describe(name))
		}
		if utf8.RuneCountInString(Describe(name)) > 100 {
			t.Errorf("%s: raftmark list scripts would cut the first sentence %q", name, Describe(name))
		}
		if bytes.Contains(plot.SpaceTimeDiagram(d).SVG(plot.Wide), []byte("NaN")) {
			t.Errorf("%s: the diagram has a coordinate that is NaN", name)
		}
	}
}
