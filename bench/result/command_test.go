package result_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestManifestCommandOmitsLocalPaths(t *testing.T) {
	for commandLine, want := range map[string]string{
		"raftmark bench standard -o /output/x":          "raftmark bench standard",
		"raftmark bench -o /output/x standard -r 500/s": "raftmark bench standard -r 500/s",
		"raftmark bench standard --output /output/x":    "raftmark bench standard",
		"raftmark bench standard --output=/output/x":    "raftmark bench standard",
		"raftmark bench standard -o /output/x --fast":   "raftmark bench standard --fast",
		"raftmark bench standard -o/output/x":           "raftmark bench standard",
		"raftmark bench standard -o=/output/x":          "raftmark bench standard",
		"raftmark bench standard -o":                    "raftmark bench standard",
		"raftmark bench standard --only x":              "raftmark bench standard --only x",
		"raftmark bench -- -o x":                        "raftmark bench -- -o x",
		"raftmark bench --ssh /x/ssh --hosts a,b,c":     "raftmark bench --hosts a,b,c",
		"raftmark bench --hosts pod/a --kubectl=/x/k":   "raftmark bench --hosts pod/a",
	} {
		dir := filepath.Join(t.TempDir(), "x")
		w, err := result.Create(dir)
		if err != nil {
			t.Fatal(err)
		}

		command := strings.Fields(commandLine)
		if err := w.WriteManifest(result.Manifest{Command: command}); err != nil {
			t.Fatal(err)
		}

		var storedManifest result.Manifest
		data, err := os.ReadFile(filepath.Join(dir, result.ManifestFile))
		if err = errors.Join(err, json.Unmarshal(data, &storedManifest)); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(storedManifest.Command, strings.Fields(want)) {
			t.Errorf("%s: got %q, want %q", commandLine, storedManifest.Command, want)
		}
		if strings.Join(command, " ") != commandLine {
			t.Errorf("%s: the caller's command was changed to %q", commandLine, command)
		}
	}
}
