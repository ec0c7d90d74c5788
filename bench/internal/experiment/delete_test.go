package experiment

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
)

func TestDeletionEndsBeforeTheNextRun(t *testing.T) {
	e := &Experiment{Dir: t.TempDir(), Scenario: scenario.Default(), Runs: 3, Progress: StartProgress(nil, 0, 3)}
	defer e.Progress.Stop()
	e.Scenario.Runs, e.Arms = 3, []*Arm{NewArm(scenario.Arm{Name: "a"})}

	err := e.EachRun(t.Context(), func(_ context.Context, _ *Arm, number int, dir string) error {
		if entries, err := os.ReadDir(e.DataDir()); err != nil || len(entries) != 1 {
			t.Errorf("run %d: got the entries %v and the error %v, want only the run's directory", number, entries, err)
		}

		node := filepath.Join(dir, "node")
		for i := range 100 {
			if err := os.MkdirAll(filepath.Join(node, strconv.Itoa(i)), 0o700); err != nil {
				return err
			}
		}
		e.DeleteSoon(node)
		return os.Remove(dir) // fails unless it is empty
	})
	if entries, _ := os.ReadDir(e.DataDir()); err != nil || len(entries) > 0 {
		t.Errorf("got the entries %v and the error %v, want neither", entries, err)
	}
}
