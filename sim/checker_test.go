package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft/simworld"
)

// TestFinalChecksDetectViolations injects violations of the properties that are checked at the end of a run: liveness
// and the correctness of the client history. Package simworld tests the checks that run after each event.
func TestFinalChecksDetectViolations(t *testing.T) {
	corruptHistory := func(w *world, corrupt func(*op)) {
		w.clients.ended = true
		for _, o := range w.clients.ops {
			if o.result == ok {
				corrupt(o)
			}
		}
		w.settle()
	}

	for _, c := range []struct {
		rule   simworld.Rule
		name   string
		inject func(w *world)
	}{
		{simworld.RuleLiveness, "an awaited condition never holds", func(w *world) {
			w.await("an impossible condition", time.Millisecond, func() bool { return false })
		}},
		{simworld.RuleOnce, "a command is executed twice", func(w *world) {
			corruptHistory(w, func(o *op) {
				if o.kind == opIncr {
					o.got += 2
				}
			})
		}},
		{simworld.RuleLinearizable, "a client reads a value that was never written", func(w *world) {
			corruptHistory(w, func(o *op) {
				if o.kind == opGet && !isCounter(o.key) {
					o.got = 1 << 40
				}
			})
		}},
	} {
		t.Run(string(c.rule)+" "+c.name, func(t *testing.T) {
			w := newWorld(Options{Seed: 3}.WithDefaults(), scriptedPlan(3))
			w.plan.classes = 0
			for _, n := range w.nodes {
				w.start(n)
			}
			w.nextArrival()
			w.runUntil(time.Second)
			if w.Check.Violation != nil || w.leader() == nil || w.Check.Committed() < 20 {
				t.Fatalf("got violation %v and %d committed entries; want a healthy cluster", w.Check.Violation,
					w.Check.Committed())
			}
			w.guarded(func() { c.inject(w) })
			if v := w.Check.Violation; v == nil || v.Rule != string(c.rule) {
				t.Errorf("got %v, want a violation of %q", v, c.rule)
			}
		})
	}
}

// The coverage report must flag runs without faults, and runs whose fault injectors do nothing, because such runs do
// not test fault tolerance.
func TestCoverageFlagsRunsWithoutFaults(t *testing.T) {
	faultFree := CampaignOptions{Seeds: 4, Run: Options{Duration: 2 * time.Second, Without: classesAll}}
	summary, err := Campaign(t.Context(), faultFree, time.Now)
	if err != nil || len(summary.Failures) > 0 {
		t.Fatal(err, summary.Failures)
	}

	for _, want := range []string{"partitions", "crashes", "messages duplicated", "class loss", "snapshots installed"} {
		if missing := strings.Join(summary.Coverage.Missing(), ","); !strings.Contains(missing, want) {
			t.Errorf("the missing coverage does not include %q: %s", want, missing)
		}
	}

	o := Options{Seed: 1}.WithDefaults()
	p := drawPlan(o)
	p.classes = classesAll
	p.duration = 2 * time.Second
	inactiveWorld := newWorld(o, p)
	inactiveWorld.healed = true // disables every injector, although the plan includes all of them
	inactiveWorld.guarded(inactiveWorld.runPhases)
	if missing := inactiveWorld.cov.Missing(); len(missing) == 0 {
		t.Error("got no missing coverage for a run with disabled fault injectors")
	}
}

// The coverage report must also flag a run whose checkers are disabled.
func TestCoverageFlagsDisabledCheckers(t *testing.T) {
	o := Options{Seed: 1}.WithDefaults()
	w := newWorld(o, scriptedPlan(1))
	w.Check.Off = true
	w.guarded(w.runPhases)
	w.result(o)
	if missing := strings.Join(w.cov.Missing(), ","); w.Check.Violation != nil || !strings.Contains(missing, "checks") {
		t.Errorf("got violation %v and missing coverage %s; want no violation, and the checks reported as missing",
			w.Check.Violation, missing)
	}
}

// TestEveryFaultClassOccurs enables every fault class at a high rate, and expects each one to be counted.
func TestEveryFaultClassOccurs(t *testing.T) {
	race.SkipSequential(t)
	o := Options{Seed: 2}.WithDefaults()
	p := scriptedPlan(2)
	p.classes = classesAll
	p.duration = 3 * time.Minute
	p.servers = 5
	p.every = map[Class]time.Duration{}
	p.network.datagrams = true
	p.network.loss = 0.02
	p.network.duplicate = 0.02
	p.network.replay = 0.1
	for _, c := range classesAll.List() {
		p.every[c] = 2 * time.Second
	}
	p.every[Transfer] = 200 * time.Millisecond // most attempts find no leader or no reachable target

	w := newWorld(o, p)
	w.guarded(w.runPhases)
	if w.Check.Violation != nil {
		t.Error(w.Check.Violation)
	}

	c := &w.cov
	for name, count := range map[string]uint64{
		"messages lost":            c.Dropped,
		"messages duplicated":      c.Duplicates,
		"messages replayed":        c.Replays,
		"connections reset":        c.Resets,
		"links congested":          c.Clogs,
		"one-way cuts":             c.Cuts,
		"partitions":               c.Partitions,
		"flapping links":           c.Flaps,
		"crashes":                  c.Crashes,
		"full-cluster crashes":     c.CrashesAll,
		"disk stalls":              c.Stalls,
		"syncs failed":             c.DiskErrors,
		"process pauses":           c.Freezes,
		"clock drifts":             c.Drifts,
		"disks lost":               c.Wipes,
		"changes requested":        c.ChangesSimple + c.ChangesJoint + c.ChangesRefused,
		"transfers":                c.Transfers,
		"writes lost":              c.LostWrites,
		"state machines persisted": c.Persists,
	} {
		if count == 0 {
			t.Errorf("no %s in three minutes with all fault classes", name)
		}
	}
}
