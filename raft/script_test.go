package raft_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/raftmark/raftmark/raft/rafttest"
)

// TestScripts runs the scripts in testdata. Package rafttest documents the script language. After an intended change,
// run the test with -rewrite and review the diff.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		if !strings.HasSuffix(path, ".txt") {
			return // skip fuzz corpus files
		}
		lastCommand := ""
		var script rafttest.Script
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var args []string
			for _, arg := range d.CmdArgs {
				args = append(args, arg.String())
			}
			lastCommand = d.Cmd
			out, err := script.Run(d.Cmd, args, d.Input)
			if err != nil {
				d.Fatalf(t, "%v", err)
			}
			return out
		})
		if lastCommand != "check-invariants" {
			t.Errorf("%s: the last command is %s, want check-invariants", path, lastCommand)
		}
	})
}

// TestScriptsAreDocumented checks that docs/explanation/raft.md links to each script, and that each script begins with
// a description.
func TestScriptsAreDocumented(t *testing.T) {
	document, err := os.ReadFile("../docs/explanation/raft.md")
	if err != nil {
		t.Fatal(err)
	}
	paths, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	const scriptsMin = 40
	if len(paths) < scriptsMin {
		t.Errorf("got %d scripts, want at least %d", len(paths), scriptsMin)
	}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".txt")
		if !strings.Contains(string(document), "["+name+"](../../raft/"+path+")") {
			t.Errorf("docs/explanation/raft.md does not list %s", name)
		}
		script, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(string(script), "# ") {
			t.Errorf("%s does not start with a comment that describes it", path)
		}
	}
}
