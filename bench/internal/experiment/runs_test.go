package experiment

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
)

func TestArmsHaveDistinctFileNames(t *testing.T) {
	e := &Experiment{}
	got := []string{}
	for i, name := range []string{"v=a/b", "v=a:b", "v=A_b", "v=a_b-2"} {
		e.AddArm(scenario.Arm{Name: name})
		got = append(got, e.Arms[i].FileName())
	}
	if want := []string{"v-a_b", "v-a_b-2", "v-A_b-3", "v-a_b-2-2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// If a run returns ErrAgain, it is repeated in an empty directory before any other run starts.
func TestRepeatedRunStartsImmediately(t *testing.T) {
	e := &Experiment{Dir: t.TempDir(), Scenario: scenario.Default(), Runs: 4, Progress: StartProgress(nil, 0, 4)}
	defer e.Progress.Stop()
	e.Scenario.Runs = 2
	e.Arms = []*Arm{NewArm(scenario.Arm{Name: "a"}), NewArm(scenario.Arm{Name: "b"})}
	var armOrder []string
	err := e.EachRun(t.Context(), func(_ context.Context, arm *Arm, _ int, dir string) error {
		if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
			t.Errorf("run %d: got directory entries %v and error %v, want an empty directory", len(armOrder)+1, entries, err)
		}
		armOrder = append(armOrder, arm.Name)
		if len(armOrder) == 2 {
			return ErrAgain
		}
		return os.WriteFile(filepath.Join(dir, "data"), nil, 0o600)
	})
	if want := []string{"a", "b", "b", "b", "a"}; err != nil || !slices.Equal(armOrder, want) {
		t.Errorf("got run order %v and error %v, want %v", armOrder, err, want)
	}
	if u := e.Progress.current(); u.Run != 5 || u.Runs != 5 {
		t.Errorf("got progress at run %d of %d, want run 5 of 5", u.Run, u.Runs)
	}
}

// Setting Arm.KeepData preserves the data directory of the current run only.
func TestKeepDataAppliesToOneRun(t *testing.T) {
	e := &Experiment{Dir: t.TempDir(), Scenario: scenario.Default(), Runs: 2, Progress: StartProgress(nil, 0, 2)}
	defer e.Progress.Stop()
	e.Scenario.Runs, e.Arms = 2, []*Arm{NewArm(scenario.Arm{Name: "a"})}
	err := e.EachRun(t.Context(), func(_ context.Context, arm *Arm, runNumber int, _ string) error {
		if runNumber == 1 {
			arm.KeepData = true
		}
		return nil
	})
	if keptDirs, _ := os.ReadDir(e.DataDir()); err != nil || len(keptDirs) != 1 || keptDirs[0].Name() != "run1-a" {
		t.Errorf("got kept directories %v and error %v, want only run1-a", keptDirs, err)
	}
}
