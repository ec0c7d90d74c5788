package election

import (
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// smallStudyOptions returns the options of a small election study, which simulates leader crashes (trials) and longer
// periods of operation (hours) for several configurations (arms).
func smallStudyOptions() Options {
	return Options{Seed: 7, Trials: 3, Hours: 1, HourLength: time.Minute, TrialMax: time.Second}.WithDefaults()
}

// The results depend only on the options and the seed, not on the number of workers.
func TestStudyIsDeterministic(t *testing.T) {
	need.FullSuite(t)
	var previousStudy *Study
	workerCounts := []int{1, 3}
	if race.Enabled {
		workerCounts = workerCounts[1:] // the race detector makes each study ten times slower
	}

	for _, workers := range workerCounts {
		o := smallStudyOptions()
		o.Workers = workers
		s, err := Run(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		if previousStudy != nil && (!reflect.DeepEqual(s.Trials, previousStudy.Trials) ||
			!reflect.DeepEqual(s.Hours, previousStudy.Hours)) {
			t.Error("got different trials or simulated hours with one worker and with three, want identical results")
		}
		previousStudy = s
	}

	if race.Enabled {
		return
	}
	o := smallStudyOptions()
	o.Seed = 8
	s, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if reflect.DeepEqual(s.Trials, previousStudy.Trials) {
		t.Error("got the same trials with a different seed, want different trials")
	}
}

func TestArmsCoverPaperConfigurationsOnce(t *testing.T) {
	names := map[string]bool{}
	groups := map[Group]int{}
	for _, a := range smallStudyOptions().arms() {
		if names[a.Name] {
			t.Errorf("arm %s is listed twice", a.Name)
		}
		names[a.Name] = true
		for _, g := range a.Groups {
			groups[g]++
		}
	}
	if groups[GroupRandomness] != 6 || groups[GroupScale] != 5 || groups[GroupProtocol] != 4 {
		t.Errorf("got arms per group %v, want 6 for timeout randomness, 5 for timeout scale and 4 for protocol variants",
			groups)
	}
}

// paperArm returns an arm (one simulated configuration) that reproduces the leader crash experiment of the Raft paper.
func paperArm(t Timeouts) Arm {
	return Arm{Name: "test", Timeouts: t, Ending: Crash, Priorities: Equal, Model: PaperModel()}
}

// As in §9.3 of the Raft paper, the logs differ in length, so two of the four followers cannot be elected. The
// committed entries are still on a majority.
func TestUnequalLogsLeaveTwoFollowersUnelectable(t *testing.T) {
	c, err := newCluster(paperArm(ms(150, 300)), smallStudyOptions().Tick, 1)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.prologue(); err != nil {
		t.Fatal(err)
	}
	c.unequalLogs([]int{2, 0, 3, 1})
	var lastIndexes []raft.Index
	for i := range c.nodes {
		lastIndexes = append(lastIndexes, c.nodes[i].Core.LastIndex())
	}
	if want := []raft.Index{6, 3, 5, 2, 4}; !slices.Equal(lastIndexes, want) {
		t.Errorf("got last log indexes %v, want %v", lastIndexes, want)
	}
	if committed := c.world.Check.Committed(); committed != 4 || c.now != 0 {
		t.Errorf("got %d entries committed at %v, want 4 at 0s", committed, c.now)
	}
}

// Regardless of which servers campaign, only the two that have the committed entries can win.
func TestOnlyServersWithTheCommittedEntriesWin(t *testing.T) {
	race.SkipSequential(t)
	for seed := range uint64(20) {
		if _, err := runTrial(t.Context(), paperArm(ms(50, 100)), smallStudyOptions(), seed); err != nil {
			t.Fatal(err) // ErrUnsafe if a server that lacks committed entries won
		}
	}
}

// The crash time is uniformly distributed within the heartbeat interval. As in §9.3 of the Raft paper, the minimum
// downtime is therefore about half of the minimum election timeout.
func TestCrashTimeIsUniformWithinHeartbeatInterval(t *testing.T) {
	race.SkipSequential(t)
	const trials = 200
	arm := paperArm(ms(50, 100))
	arm.Protocol = product()
	var crashOffsets []float64
	for n := range trials {
		outcome, err := runTrial(t.Context(), arm, smallStudyOptions(), seedOf(1, arm.Name, n))
		if err != nil {
			t.Fatal(err)
		}
		if outcome.Detect < 24*time.Millisecond || outcome.Elect < outcome.Detect || outcome.Commit < outcome.Elect {
			t.Errorf("trial %d: got detection at %v, election at %v and commit at %v; want this order, none before 24 ms", n,
				outcome.Detect, outcome.Elect, outcome.Commit)
		}
		crashOffsets = append(crashOffsets, float64(outcome.Phase)/float64(arm.Timeouts.Heartbeat()))
	}

	slices.Sort(crashOffsets)
	distance := 0.0
	for i, p := range crashOffsets {
		distance = max(distance, math.Abs(p-float64(i)/trials), math.Abs(p-float64(i+1)/trials))
	}
	if limit := 1.63 / math.Sqrt(trials); distance > limit { // Kolmogorov-Smirnov test at the 1% level
		t.Errorf("got a Kolmogorov-Smirnov distance of %.3f from the uniform distribution, want at most %.3f", distance,
			limit)
	}
}

// A graceful shutdown transfers leadership without waiting for an election timeout. After a crash, in contrast, the
// outage lasts at least half the minimum election timeout.
func TestShutdownTransfersLeadership(t *testing.T) {
	race.SkipSequential(t)
	arm := paperArm(ms(150, 300))
	arm.Protocol = product()
	arm.Load = true
	arm.Ending = Shutdown
	for seed := range uint64(10) {
		outcome, err := runTrial(t.Context(), arm, smallStudyOptions(), seed)
		if err != nil {
			t.Fatal(err)
		}
		if outcome.Elect < 0 || outcome.Elect >= 150*time.Millisecond || outcome.Terms != 1 {
			t.Errorf("seed %d: got a new leader after %v and %d terms, want one after less than 150 ms and 1 term", seed,
				outcome.Elect, outcome.Terms)
		}
	}
}

// A trial that ends without a leader is recorded as such, and is not an error.
func TestTrialWithoutLeaderHasNoElectionTime(t *testing.T) {
	o := smallStudyOptions()
	o.TrialMax = 10 * time.Millisecond
	outcome, err := runTrial(t.Context(), paperArm(ms(150, 300)), o, 1)
	if err != nil || outcome.Elected() || outcome.Elect != never {
		t.Errorf("got %+v, %v; want no leader within 10 ms", outcome, err)
	}
}

// Writes that arrive during a sync start the next sync, even if no other event occurs.
func TestWritesDuringSyncStartNextSync(t *testing.T) {
	arm := paperArm(ms(150, 155))
	arm.Model.RequestsEarly = true
	for seed := range uint64(10) {
		c, err := newCluster(arm, smallStudyOptions().Tick, seed)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.prologue(); err != nil {
			t.Fatal(err)
		}

		c.unequalLogs([]int{0, 1, 2, 3})
		c.start()
		c.crash(0)
		c.logMax = [servers]raft.Index{}
		for c.now < time.Second {
			c.advance()
			for i := range c.nodes {
				if n := &c.nodes[i]; n.Up() && len(n.Disk.Writes) > 0 && n.syncing == 0 {
					t.Fatalf("seed %d at %v: server %d has %d unsynced writes, but no sync is in progress", seed, c.now, i+1,
						len(n.Disk.Writes))
				}
			}
		}
	}
}

func TestMeanDelayDoesNotGrowWithTheLoad(t *testing.T) {
	arm := paperArm(ms(150, 300))
	arm.Model.OneWayMin = time.Millisecond
	arm.Model.OneWayMax = 3 * time.Millisecond
	for _, gap := range []time.Duration{50 * time.Microsecond, 10 * time.Millisecond} {
		c, err := newCluster(arm, smallStudyOptions().Tick, 1)
		if err != nil {
			t.Fatal(err)
		}

		const messages = 40_000
		var sum time.Duration
		for range messages {
			c.send(nil, &raft.Message{Kind: raft.MsgVote, From: 1, To: 2})
			sum += c.arrival[0][1][0] - c.now
			c.now += gap
		}
		if mean := sum / messages; (mean - 2*time.Millisecond).Abs() > 100*time.Microsecond {
			t.Errorf("with a message every %v, got a mean delay of %v, want 2ms", gap, mean)
		}
	}
}

// An invariant violation stops the study. Package simworld tests the individual invariants.
func TestInvariantViolationStopsStudy(t *testing.T) {
	c, err := newCluster(paperArm(ms(150, 300)), smallStudyOptions().Tick, 1)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.prologue(); err != nil {
		t.Fatal(err)
	}
	c.nodes[0].Seen.Commit += 5 // makes the server's commit index appear to decrease
	c.observe(0)
	if !errors.Is(c.err, ErrUnsafe) || !strings.Contains(c.err.Error(), string(simworld.RuleOrder)) {
		t.Errorf("got %v, want a violation of %q", c.err, simworld.RuleOrder)
	}
}

// runHour simulates a running cluster and counts its elections. Without faults there are none. Long leader pauses cause
// necessary elections, and lost heartbeats cause spurious ones.
func TestRunHourCountsSpuriousElections(t *testing.T) {
	race.SkipSequential(t)
	o := smallStudyOptions()
	o.HourLength = 20 * time.Second
	noDisturbance := Disturbance{
		PauseEvery: time.Hour * 1000,
		PauseMin:   time.Millisecond,
		PauseMax:   time.Millisecond,
		PauseShape: 1,
		LossOneIn:  1 << 40,
	}

	arm := paperArm(ms(150, 300))
	o.Disturbance = noDisturbance
	if h, err := runHour(t.Context(), arm, o, 1); err != nil || h != (Hour{}) {
		t.Errorf("without faults: got %+v and error %v, want no elections", h, err)
	}

	o.Disturbance.PauseEvery = 5 * time.Second
	o.Disturbance.PauseMin = 600 * time.Millisecond
	o.Disturbance.PauseMax = 600 * time.Millisecond
	h, err := runHour(t.Context(), arm, o, 1)
	if err != nil || h.Elections == 0 || h.Spurious != 0 || h.Without < 150*time.Millisecond {
		t.Errorf("pauses of 600 ms: got %+v, %v; want elections, none of them spurious", h, err)
	}

	o.Disturbance = noDisturbance
	o.Disturbance.LossOneIn = 20
	o.Disturbance.LossDelay = 400 * time.Millisecond
	if h, err = runHour(t.Context(), arm, o, 1); err != nil || h.Spurious == 0 {
		t.Errorf("lost heartbeats: got %+v, %v; want spurious elections", h, err)
	}

	arm.Protocol = product()
	withPreVote, err := runHour(t.Context(), arm, o, 1)
	if err != nil || withPreVote.Spurious >= h.Spurious {
		t.Errorf("with pre-vote and check-quorum: got %d spurious elections and error %v, want fewer than %d",
			withPreVote.Spurious,
			err,
			h.Spurious)
	}
}

func TestValidateReportsAllInvalidOptions(t *testing.T) {
	o := smallStudyOptions()
	o.Trials = -1
	o.Hours = hoursMax + 1
	o.Tick = 3 * time.Millisecond
	o.RatePerS = -1
	o.Model.SyncMax = -time.Second
	o.Disturbance.LossOneIn = -1
	err := o.Validate()
	for _, name := range []string{"Trials", "Hours", "Tick", "RatePerS", "Model", "Disturbance"} {
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("option %s is not named in the error %v", name, err)
		}
	}
	if err := smallStudyOptions().Validate(); err != nil {
		t.Error(err)
	}
}

// Simulating an hour, or a trial with short ticks, takes seconds. Cancellation, as after Ctrl-C, must interrupt it.
func TestCancellationStopsASimulationInProgress(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := runHour(ctx, paperArm(ms(150, 300)), smallStudyOptions(), 1); !errors.Is(err, context.Canceled) {
		t.Errorf("runHour: got %v, want context.Canceled", err)
	}
	if _, err := runTrial(ctx, paperArm(ms(150, 300)), smallStudyOptions(), 1); !errors.Is(err, context.Canceled) {
		t.Errorf("runTrial: got %v, want context.Canceled", err)
	}
}
