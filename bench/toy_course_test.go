package bench

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
)

// toyOperationalScenario returns a built-in operational scenario, such as a membership change, scaled down for tests.
// The API calls an operational scenario a "course".
func toyOperationalScenario(t *testing.T, name string) scenario.Scenario {
	t.Helper()
	s, err := LoadScenario(name)
	if err != nil {
		t.Fatal(err)
	}

	const second = scenario.Duration(time.Second)
	s.Name, s.Runs, s.Node = "toy", 1, smallPrefill()
	s.Load.Rate = 200
	s.Election = toyElection
	s.Warmup = second / 4
	s.Steady = second
	s.Course.Pause = second / 4
	if name == scenario.CourseMembers { // the learners are then promoted before they have connected to each other
		s.Course.Pause = 0
	}
	s.Course.After = second
	s.Course.StepMax = 60 * second
	s.Course.Backlog = scenario.Backlog{Entries: 5000, Clients: 64, Payload: 64, Keys: 2000}

	// Keep little of the log in memory and on disk, so that a lagging node needs a snapshot.
	s.Axes = nil
	s.Course.Restarts = 2
	if name != scenario.CourseRestart {
		s.Raft.SnapshotLogEntries = 1000
		s.Raft.SnapshotKeepEntries = 100
	}

	s.Raft.TailEntriesMax = 500
	s.Raft.UncommittedEntriesMax = 250
	s.Raft.MessageEntriesMax = 64
	return s
}

// runToyOperationalScenario runs a scaled-down operational scenario, checks safety and cleanup, and returns the result
// of its only configuration (arm).
func runToyOperationalScenario(t *testing.T, name string) result.Arm {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "result")
	outcome, err := Run(t.Context(), Options{
		Scenario:      toyOperationalScenario(t, name),
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
		Report:        func(update Update) { t.Log(update) },
	})
	if err != nil {
		t.Fatal(err)
	}

	// A busy host may invalidate the measurement, but safety must hold regardless.
	arm := outcome.Summary.Arms[0]
	t.Logf("verdict %s: %q", outcome.Summary.Verdict, arm.Validity)
	if outcome.Summary.Verdict == result.VerdictUnsafe || arm.Safety.Lost != 0 || arm.Safety.Linearizable != "ok" {
		t.Errorf("got verdict %s and safety report %+v, want a linearizable history without lost writes",
			outcome.Summary.Verdict, arm.Safety)
	}
	if arm.Safety.Acked < 5000 {
		t.Errorf("got %d acknowledged writes, want at least the 5000 preloaded entries", arm.Safety.Acked)
	}
	if outcome.DataDir != "" || len(processesIn(t, dir)) > 0 {
		t.Errorf("got leftover data directory %q and leftover processes %q, want neither", outcome.DataDir,
			processesIn(t, dir))
	}
	if _, err := result.Open(dir); err != nil {
		t.Error(err)
	}
	if len(arm.Courses) != 1 {
		t.Fatalf("got %d operational scenario results, want 1", len(arm.Courses))
	}

	for _, step := range arm.Courses[0].Steps {
		if step.DoneUs < step.FromUs || step.EndUs < step.DoneUs {
			t.Errorf("got %+v, want FromUs <= DoneUs <= EndUs", step)
		}
	}
	return arm
}

// TestMembershipScenarioGrowsAndReplacesNodes grows a cluster under load from three nodes to five, and then changes the
// membership to nodes 4, 5 and 6.
func TestMembershipScenarioGrowsAndReplacesNodes(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	course := runToyOperationalScenario(t, scenario.CourseMembers).Courses[0]
	var steps, segments, members []string
	for _, s := range course.Steps {
		steps = append(steps, s.Kind)
	}

	for _, s := range course.Segments {
		segments = append(segments, s.Name)
	}
	for _, m := range course.Members {
		members = append(members, m.Text)
	}
	if want := "add catch-up promote add catch-up replace stop"; strings.Join(steps, " ") != want {
		t.Errorf("got steps %q, want %s", steps, want)
	}
	if want := "before during after"; strings.Join(segments, " ") != want {
		t.Errorf("got segments %q, want %s", segments, want)
	}

	for _, want := range []string{"1 2 3 → 1 2 3 4 5", "1 2 3 4 5", "1 2 3 4 5 → 4 5 6"} {
		if !slices.Contains(members, want) {
			t.Errorf("got memberships %q, want %q among them", members, want)
		}
	}
	if n := len(members); n == 0 || members[n-1] != "4 5 6" {
		t.Errorf("got memberships %q, want 4 5 6 at the end", members)
	}

	for _, kind := range []string{"joint", "left-joint", "leader"} {
		if !slices.ContainsFunc(course.Marks, func(m result.Mark) bool { return m.Kind == kind }) {
			t.Errorf("got timeline markers %+v, want one of kind %s", course.Marks, kind)
		}
	}
}

// The scenario restarts a follower under load after the entries that the follower missed have been compacted.
func TestSnapshotScenarioCatchesUpFollower(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	arm := runToyOperationalScenario(t, scenario.CourseSnapshot)
	catchUp := arm.Courses[0].CatchUp
	if catchUp == nil || catchUp.Behind < 5000 || catchUp.Snapshots < 1 || catchUp.SnapshotBytes < 2000*64 {
		t.Fatalf("got catch-up %+v, want a lag of at least 5000 entries and a snapshot of at least 2000 keys", catchUp)
	}
	if catchUp.StartUs > catchUp.AnswersUs || catchUp.AnswersUs > catchUp.CaughtUpUs ||
		catchUp.InstalledUs < catchUp.StartUs {
		t.Errorf("got %+v, want timestamps in order", catchUp)
	}
	for _, message := range arm.Validity {
		if strings.Contains(message, "snapshot") {
			t.Errorf("got validity problem %q, want no problem that mentions snapshots", message)
		}
	}
}

// The scenario kills and restarts a follower whose log is not compacted.
func TestRestartScenarioRestartsFollower(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	arm := runToyOperationalScenario(t, scenario.CourseRestart)
	restarts := arm.Courses[0].Restarts
	if len(restarts) != 2 {
		t.Fatalf("got %d restarts, want 2", len(restarts))
	}
	for _, restart := range restarts {
		if restart.Entries < 5000 || restart.AnswersUs <= restart.StartUs || restart.CaughtUpUs < restart.AnswersUs {
			t.Errorf("got restart %+v, want at least 5000 entries and increasing times for start, first reply and catch-up",
				restart)
		}
	}
}
