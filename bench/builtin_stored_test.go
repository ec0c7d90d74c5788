package bench_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Earlier releases accepted scenario keys and comparison axes that have no effect. Such a scenario still loads, with a
// note. The exception is an axis that would compare identical configurations (arms): such an axis is an error, unless
// the scenario file is part of a stored result.
func TestScenariosWithIneffectiveKeysStillLoad(t *testing.T) {
	for _, c := range []struct {
		text                    string
		inStoredResult, wantErr bool
	}{
		{text: "disk_delay: 5ms"},
		{text: "axes: {batch: [64]}"},
		{text: "axes: {batch: [1, 64]}", wantErr: true},
		{text: "axes: {batch: [1, 64]}", inStoredResult: true},
	} {
		dir := t.TempDir()
		files := map[string]string{result.ScenarioFile: c.text}
		if c.inStoredResult {
			files[result.ManifestFile] = "{}"
		}
		for name, text := range files {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s, notes, err := bench.LoadScenarioWith(filepath.Join(dir, result.ScenarioFile), nil)
		if _, loadErr := bench.LoadScenario(filepath.Join(dir, result.ScenarioFile)); (loadErr != nil) != c.wantErr {
			t.Errorf("case %+v: LoadScenario returned error %v", c, loadErr)
		}
		if arms, _ := scenario.Arms(s); err == nil && (len(notes) == 0 || len(arms) != 1) {
			t.Errorf("case %+v: got %d arms and notes %q, want one arm and at least one note", c, len(arms), notes)
		}
	}
}
