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
		t.Fatalf("got built-in scripts %q, want at least 40", BuiltinNames())
	}
	for _, name := range BuiltinNames() {
		script := rafttest.Script{Chronicle: &chronicle.Recorder{}}
		if err := rafttest.RunScript(&script, bytes.NewReader(Builtin(name))); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		diagram := Script(name, script.Chronicle.Record())
		if len(diagram.Logs) < len(diagram.Nodes) || Describe(name) == "" {
			t.Errorf("%s: got %d logs for %d nodes and description %q, want a log per node and a description", name,
				len(diagram.Logs), len(diagram.Nodes), Describe(name))
		}
		if utf8.RuneCountInString(Describe(name)) > 100 {
			t.Errorf("%s: the description %q exceeds 100 characters, so raftmark list scripts would truncate it", name,
				Describe(name))
		}
		if bytes.Contains(plot.SpaceTimeDiagram(diagram).SVG(), []byte("NaN")) {
			t.Errorf("%s: the diagram has a coordinate that is NaN", name)
		}
	}
}
