package fault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/need"
)

func (s *fakeCluster) signal(node uint64, sig syscall.Signal) error {
	cmd := s.processes[node]
	if cmd == nil {
		return fmt.Errorf("node %d is not running", node)
	}
	return cmd.Process.Signal(sig)
}

// Pause sends SIGSTOP and waits until the child process is paused.
func (s *fakeCluster) Pause(_ context.Context, node uint64) (commandTime, pauseTime time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	commandTime = s.Now()
	if err := s.signal(node, syscall.SIGSTOP); err != nil {
		return 0, 0, err
	}
	var status syscall.WaitStatus
	if _, err := syscall.Wait4(s.processes[node].Process.Pid, &status, syscall.WUNTRACED, nil); err != nil {
		return 0, 0, err
	}
	if !status.Stopped() {
		return 0, 0, fmt.Errorf("got status %v", status)
	}
	s.pauseCounts[node]++
	return commandTime, s.Now(), nil
}

func (s *fakeCluster) Resume(_ context.Context, node uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.resumeCounts[node]++
	return s.signal(node, syscall.SIGCONT)
}

func (s *fakeCluster) Paused(node uint64) (bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pauseCounts[node] > s.resumeCounts[node], nil
}

// Stop terminates the process with SIGTERM.
func (s *fakeCluster) Stop(_ context.Context, node uint64) (commandTime, exitTime time.Duration, err error) {
	commandTime = s.Now()
	if err := s.signal(node, syscall.SIGTERM); err != nil {
		return 0, 0, err
	}
	_ = s.processes[node].Wait() // reports that the process was terminated by a signal
	delete(s.processes, node)
	s.stopOrder = append(s.stopOrder, node)
	return commandTime, s.Now(), nil
}

func (s *fakeCluster) TransferLeadership(_ context.Context, node uint64) (uint64, error) {
	if node != s.leader {
		return 0, errors.New("the node is not the leader")
	}
	if !s.faultsHaveNoEffect {
		s.leader = s.leader%uint64(len(s.nodes)) + 1
	}
	return s.leader, nil
}

func (s *fakeCluster) AwaitCaughtUp(context.Context) error {
	if len(s.processes) < len(s.nodes) {
		return errors.New("not all nodes are running")
	}
	return nil
}

// injectFault prepares and injects a fault.
func (s *fakeCluster) injectFault(kind string, o Options) (Fault, Injection) {
	s.t.Helper()
	f := s.prepareFault(kind, o)
	injection, err := f.Inject(s.t.Context(), s)
	if err != nil {
		s.t.Fatal(err)
	}
	return f, injection
}

func TestLeaderPause(t *testing.T) {
	c := startFakeCluster(t, 3)
	f, injection := c.injectFault(faultkind.LeaderPause, Options{})
	if err := f.Check(t.Context(), c); err != nil {
		t.Error(err)
	}
	if injection.Node != 2 || injection.Effective <= injection.Commanded || !c.Running(2) {
		t.Errorf("got injection %+v, want it to pause node 2 after the command", injection)
	}
	if err := f.Heal(t.Context(), c); err != nil || c.resumeCounts[2] != 1 {
		t.Errorf("Heal: got error %v and resume counts %v, want node 2 resumed once", err, c.resumeCounts)
	}
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed although the node was resumed")
	}
}

// If another process resumes the paused node early, the fault is shorter than reported, so Heal must fail.
func TestPauseResumedEarlyIsAnError(t *testing.T) {
	c := startFakeCluster(t, 3)
	f, _ := c.injectFault(faultkind.LeaderPause, Options{})
	if err := c.Resume(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	if err := f.Heal(t.Context(), c); err == nil || !strings.Contains(err.Error(), "is running although") {
		t.Errorf("Heal: got %v, want an error because the node was already running", err)
	}
}

func TestLeaderShutdownAndTransfer(t *testing.T) {
	c := startFakeCluster(t, 3)
	f, injection := c.injectFault(faultkind.LeaderShutdown, Options{})
	if injection.Node != 2 || injection.Effective != injection.Commanded || len(injection.Steps) != 2 ||
		injection.Steps[1].At <= injection.Commanded {
		t.Errorf("got injection %+v, want it to take effect at the command time, with the process exit as a later step",
			injection)
	}
	if err := f.Check(t.Context(), c); err != nil || c.Running(2) {
		t.Errorf("Check: got error %v, want no error and node 2 stopped", err)
	}
	if err := f.Heal(t.Context(), c); err != nil || !c.Running(2) {
		t.Errorf("Heal: got error %v, want no error and node 2 running", err)
	}
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed although the node is running")
	}

	f, injection = c.injectFault(faultkind.LeaderTransfer, Options{})
	if err := f.Check(t.Context(), c); err != nil || c.leader != 3 || injection.Node != 2 || len(c.processes) != 3 {
		t.Errorf("got Check error %v, leader %d and injection %+v; want a transfer from node 2 to node 3", err, c.leader,
			injection)
	}

	c.faultsHaveNoEffect = true
	f, _ = c.injectFault(faultkind.LeaderTransfer, Options{})
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed although the leader did not change")
	}
}

// Across the seeds, the fault kills each follower and never the leader.
func TestFollowerKill(t *testing.T) {
	c := startFakeCluster(t, 3)
	killedNodes := map[uint64]bool{}
	for seed := range uint64(8) {
		f, injection := c.injectFault(faultkind.FollowerKill, Options{Seed: seed})
		killedNodes[injection.Node] = true
		if err := f.Check(t.Context(), c); err != nil || c.Running(injection.Node) || len(c.processes) != 2 {
			t.Fatalf("got Check error %v and %d running nodes, want only node %d killed", err, len(c.processes), injection.Node)
		}
		if err := f.Heal(t.Context(), c); err != nil || !c.Running(injection.Node) {
			t.Fatalf("Heal: got error %v, want no error and node %d running", err, injection.Node)
		}
		if err := f.Check(t.Context(), c); err == nil {
			t.Fatal("Check passed although the node is running")
		}
	}
	if !maps.Equal(killedNodes, map[uint64]bool{1: true, 3: true}) {
		t.Errorf("got killed nodes %v, want both followers, 1 and 3", killedNodes)
	}
}

func TestFollowerSlow(t *testing.T) {
	c := startFakeCluster(t, 3)
	f, injection := c.injectFault(faultkind.FollowerSlow, Options{Seed: 1})
	if err := f.Check(t.Context(), c); err != nil {
		t.Error(err)
	}
	if err := f.Heal(t.Context(), c); err != nil {
		t.Error(err)
	}
	node := injection.Node
	if node == 2 || c.pauseCounts[node] < 1+slowCheckTurns || c.pauseCounts[node] != c.resumeCounts[node] {
		t.Errorf("node %d was paused %d times and resumed %d times, want a follower with repeated pauses, all resumed", node,
			c.pauseCounts[node], c.resumeCounts[node])
	}
}

// The slow-follower fault pauses a follower repeatedly. It must fail if the follower's process has exited.
func TestFollowerSlowFailsIfProcessExits(t *testing.T) {
	c := startFakeCluster(t, 3)
	f, injection := c.injectFault(faultkind.FollowerSlow, Options{})
	c.mu.Lock()
	_, _, err := c.Kill(t.Context(), injection.Node)
	c.mu.Unlock()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeoutCause(t.Context(), 300*time.Millisecond, errors.New("test deadline expired"))
	defer cancel()
	if err := f.Check(ctx, c); err == nil {
		t.Error("Check passed although the process is gone")
	}
	if err := f.Heal(t.Context(), c); err == nil || !strings.Contains(err.Error(), "slow down node") {
		t.Errorf("got %v from Heal, want an error that names the operation", err)
	}
}

func TestRollingRestart(t *testing.T) {
	c := startFakeCluster(t, 3)
	originalProcesses := maps.Clone(c.processes)
	f := c.prepareFault(faultkind.RollingRestart, Options{})
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed before anything was restarted")
	}

	injection, err := f.Inject(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Check(t.Context(), c); err != nil {
		t.Error(err)
	}
	if !slices.Equal(c.stopOrder, []uint64{1, 2, 3}) || injection.Node != 2 || len(injection.Steps) != 12 {
		t.Errorf("got restart order %v and injection %+v, want the order 1, 2, 3 and 12 steps", c.stopOrder, injection)
	}

	for node, originalProcess := range originalProcesses {
		if c.processes[node] == nil || c.processes[node] == originalProcess {
			t.Errorf("node %d was not restarted", node)
		}
	}
}

// The chaos fault is a random sequence of other faults, determined by the seed. Each fault in the sequence is injected
// and healed, and is listed in Injection.Note.
func TestChaos(t *testing.T) {
	need.FullSuite(t)
	kinds := map[string]bool{}
	for seed := range uint64(40) {
		first := newChaos(Options{Seed: seed})
		second := newChaos(Options{Seed: seed})
		if !slices.Equal(first.plan, second.plan) || len(first.plan) != chaosFaults {
			t.Fatalf("seed %d: got the plans %v and %v, want identical plans of chaosFaults steps", seed, first.plan,
				second.plan)
		}
		for _, step := range first.plan {
			kinds[step.kind] = true
			if step.hold < chaosHoldMin || step.hold >= chaosHoldMax {
				t.Errorf("fault %v lasts %v, want a duration from chaosHoldMin to chaosHoldMax", step.kind, step.hold)
			}
		}
	}

	if len(kinds) != len(chaosKinds()) || kinds[faultkind.Chaos] || kinds[faultkind.NoOp] ||
		kinds[faultkind.RollingRestart] {
		t.Errorf("got fault kinds %v over all seeds, want each of %v", kinds, chaosKinds())
	}
	c := startFakeCluster(t, 3)
	f := c.prepareFault(faultkind.Chaos, Options{Seed: 7})
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed before the injection")
	}

	injection, err := f.Inject(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Check(t.Context(), c), f.Heal(t.Context(), c)); err != nil {
		t.Error(err)
	}
	if !strings.HasPrefix(injection.Note, "seed 7: ") || strings.Count(injection.Note, " of node ") != chaosFaults ||
		len(injection.Steps) < chaosFaults {
		t.Errorf("got injection %+v, want a note with the seed and the list of faults", injection)
	}
	if len(c.processes) != 3 || len(c.diskFaults) != 0 || len(c.cuts) != 0 || !maps.Equal(c.pauseCounts, c.resumeCounts) {
		t.Errorf("got %d running nodes, disk faults %v, link cuts %v, pauses %v and resumes %v; want all faults healed",
			len(c.processes), c.diskFaults,
			c.cuts, c.pauseCounts, c.resumeCounts)
	}
}

// If one fault in the chaos sequence has no effect, Inject and Check fail.
func TestChaosFailsIfOneFaultHasNoEffect(t *testing.T) {
	c := startFakeCluster(t, 3)
	f := newChaos(Options{})
	f.plan = []chaosStep{{kind: faultkind.LeaderTransfer, hold: chaosHoldMin}}
	c.faultsHaveNoEffect = true
	if err := f.Prepare(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	if _, err := f.Inject(t.Context(), c); err == nil || !strings.Contains(err.Error(), faultkind.LeaderTransfer) {
		t.Errorf("got %v, want an error that names the failed fault", err)
	}
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed although Inject failed")
	}
}
