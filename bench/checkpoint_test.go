package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// fillRecord gives everything that v can reach a value other than zero. within lists the types of the slices,
// pointers and maps on the way to v.
func fillRecord(t *testing.T, path string, v reflect.Value, within []reflect.Type) {
	inList := len(within) > 0
	deeper := append(slices.Clip(within), v.Type())

	switch kind := v.Kind(); {
	case !v.CanSet() && kind != reflect.Struct: // an embedded struct may have exported fields
		t.Errorf("%s is not exported", path)
	case slices.Contains(within, v.Type()): // the type is recursive
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt(), v.CanUint(), v.CanFloat():
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	case kind == reflect.String, kind == reflect.Interface && strings.HasSuffix(path, ".Values"):
		v.Set(reflect.ValueOf("text").Convert(v.Type()))
	case kind == reflect.Struct:
		for field, value := range v.Fields() {
			fillRecord(t, path+"."+field.Name, value, within)
		}
	case kind == reflect.Array:
		fillRecord(t, path, v.Index(0), within)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillRecord(t, path, v.Index(0), deeper)
	case kind == reflect.Pointer && (inList || v.Type() == reflect.TypeFor[*result.Witness]()): // a witness is final
		v.Set(reflect.New(v.Type().Elem()))
		fillRecord(t, path, v.Elem(), deeper)
	case kind == reflect.Map && inList:
		key := reflect.New(v.Type().Key()).Elem()
		value := reflect.New(v.Type().Elem()).Elem()
		fillRecord(t, path, key, deeper)
		fillRecord(t, path, value, deeper)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	default:
		t.Errorf("%s is a %s, which a checkpoint cannot store or undo", path, v.Type())
	}
}

func TestCheckpointPreservesEveryFieldOfEveryKind(t *testing.T) {
	builtin, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}

	seen := map[reflect.Type]bool{}
	for _, s := range builtin {
		e := &experiment.Experiment{Scenario: s}
		e.AddArm(scenario.Arm{Name: "a", Scenario: s})
		experiment.Track(e, &e.Measured)
		kindOf(e, nil)

		for _, kept := range e.Kept() {
			want := reflect.ValueOf(kept)
			if seen[want.Type()] {
				continue
			}
			seen[want.Type()] = true

			fillRecord(t, want.Type().String(), want.Elem(), nil)
			got := reflect.New(want.Type().Elem()).Interface()
			text, err := json.Marshal(kept)
			if err := errors.Join(err, json.Unmarshal(text, got)); err != nil || !reflect.DeepEqual(got, kept) {
				t.Errorf("%T: got %+v and the error %v, want %+v", kept, got, err, kept)
			}
		}
	}
}

// openBench returns an experiment without runs.
func openBench(t *testing.T, o Options) *bench {
	o, err := o.WithDefaults()
	if err != nil {
		t.Fatal(err)
	}
	b, err := newBench(o, nil, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Ops.Abort)
	t.Cleanup(b.Intervals.Abort)
	return b
}

// interruptSecondRound executes two rounds, and calls atCheckpoint between them.
func interruptSecondRound(t *testing.T, o Options, atCheckpoint func(*bench)) *bench {
	b := openBench(t, o)
	b.Progress = experiment.StartProgress(nil, 0, 0)
	defer b.Progress.Stop()

	// The interruption comes after the last run of the second round, so that round has records but no checkpoint.
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	b.Pairs = func() []result.Pair {
		if b.Round == 2 {
			interrupt()
		}
		return []result.Pair{{}}
	}
	b.Idle = func() {
		if b.Last != nil {
			atCheckpoint(b)
		}
	}

	if err := b.kind.Measure(ctx); !errors.Is(err, context.Canceled) || b.Last.Rounds != 1 {
		t.Fatalf("got the error %v and the checkpoint %+v, want an interruption after one complete round", err, b.Last)
	}
	return b
}

// stateOf returns all that a result would store of the runs.
func stateOf(t *testing.T, b *bench) string {
	all := []any{b.Measured}
	for _, arm := range b.Arms {
		sum := result.Arm{Config: map[string]any{}}
		findings := b.kind.Summarise(arm, &sum)
		all = append(all, sum, findings, arm.Records, arm.Scenario.Runs)
	}

	text, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// checkUndoAndResume interrupts the second round of a scenario with two arms. The experiment that undoes that round
// and the one that resumes must then have exactly the results of the first round.
func checkUndoAndResume(t *testing.T, s Scenario) {
	s.Interleave = scenario.InterleaveRuns
	o := endless(t, s)

	var want string
	b := interruptSecondRound(t, o, func(b *bench) { want = stateOf(t, b) })
	if stateOf(t, b) == want {
		t.Fatal("the second round has recorded nothing")
	}

	var records bytes.Buffer
	o.Dir = filepath.Join(t.TempDir(), "resumed")
	resumed := openBench(t, o)
	if err := errors.Join(b.WriteRecords(&records), resumed.Resume(b.Last, &records)); err != nil {
		t.Fatal(err)
	}
	if got := stateOf(t, resumed); got != want {
		t.Errorf("resumed: got %s\nwant %s", got, want)
	}

	b.Undo()
	if got := stateOf(t, b); got != want {
		t.Errorf("undone: got %s\nwant %s", got, want)
	}
}

func TestUndoAndResumeReturnToTheLastCompleteRoundOfTrials(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	s.Warmup = scenario.Duration(100 * ms)
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderDiskSlow, Trials: 1}}
	s.Axes = map[string][]string{"batching": {"on", "off"}}
	checkUndoAndResume(t, s)
}

func TestUndoAndResumeReturnToTheLastCompleteRoundInProcess(t *testing.T) {
	t.Parallel()
	s, err := scenario.Parse("s.yaml", []byte(`{name: s, placement: inproc, log: mem, machine: mem,
  axes: {batching: [on, off]}, closed: {proposers: [1], warmup: 10ms, duration: 100ms}}`))
	if err != nil {
		t.Fatal(err)
	}
	checkUndoAndResume(t, s)
}

// filesIn returns the content of each file in a directory tree.
func filesIn(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		files[path] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestCheckpointOfRelease060IsRefusedAndItsRoundsOpen(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/interrupted-0.6.0")); err != nil {
		t.Fatal(err)
	}
	before := filesIn(t, dir)

	r, err := result.Open(dir)
	if err != nil || r.Summary.Verdict != result.VerdictOK || len(r.Summary.Arms[0].ClosedRuns) != 2 {
		t.Fatalf("got %+v and the error %v, want a valid result of 2 rounds", r, err)
	}

	s, err := scenario.Parse(result.ScenarioFile, r.Scenario)
	if err != nil {
		t.Fatal(err)
	}
	_, resumable := Resumable(dir)
	_, run := Run(t.Context(), Options{Scenario: s, Dir: dir, Resume: true})
	for _, err := range []error{resumable, run} {
		if err == nil || !strings.Contains(err.Error(), r.Manifest.Version) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got the error %q, want one line that names the release", err)
		}
	}

	if !maps.Equal(filesIn(t, dir), before) {
		t.Error("the refusal has changed the result")
	}
}
