package bench_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
)

// Earlier releases stored keys without an effect. Their results must still run again.
func TestOnlyAStoredScenarioMayHaveKeysWithoutEffect(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, result.ScenarioFile)
	if err := os.WriteFile(file, []byte("disk_delay: 5ms"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := bench.LoadScenario(file); err == nil {
		t.Error("disk_delay is accepted without a disk fault")
	}
	if err := os.WriteFile(filepath.Join(dir, result.ManifestFile), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := bench.LoadScenario(file); err != nil {
		t.Error(err)
	}
}
