package fault

import (
	"context"
	"errors"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// fakeCluster is a fake cluster of sleep(1) processes with node 2 as the leader. A hit is a sync or message that a
// fault affected. To simulate traffic, each call of DiskHits or LinkHits adds one hit while a fault is active.
type fakeCluster struct {
	t         *testing.T
	startTime time.Time
	processes map[uint64]*exec.Cmd
	nodes     []uint64
	leader    uint64

	diskFaults         map[uint64]DiskFault
	hits               map[uint64]uint64
	faultsHaveNoEffect bool // if set, faults get no hits and leadership transfers have no effect
	cuts               map[uint64][]LinkCut

	mu                        sync.Mutex // guards the counts, which the slow-follower fault updates concurrently
	pauseCounts, resumeCounts map[uint64]int
	stopOrder                 []uint64 // the order in which nodes were stopped
}

func startFakeCluster(t *testing.T, n int) *fakeCluster {
	t.Helper()
	if _, err := exec.LookPath("sleep"); err != nil {
		t.Fatalf("the test needs sleep(1): %v", err)
	}

	s := &fakeCluster{
		t:            t,
		startTime:    time.Now(),
		processes:    map[uint64]*exec.Cmd{},
		leader:       2,
		diskFaults:   map[uint64]DiskFault{},
		hits:         map[uint64]uint64{},
		cuts:         map[uint64][]LinkCut{},
		pauseCounts:  map[uint64]int{},
		resumeCounts: map[uint64]int{},
	}
	t.Cleanup(func() {
		for id := range s.processes {
			if _, _, err := s.Kill(context.Background(), id); err != nil {
				t.Error(err)
			}
		}
	})

	for id := range uint64(n) {
		s.nodes = append(s.nodes, id+1)
		if err := s.Restart(t.Context(), id+1); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func (s *fakeCluster) Now() time.Duration       { return time.Since(s.startTime) }
func (s *fakeCluster) Running(node uint64) bool { return s.processes[node] != nil }
func (s *fakeCluster) Leader(context.Context) (uint64, error) {
	if s.leader == 0 {
		return 0, errors.New("no leader")
	}
	return s.leader, nil
}

func (s *fakeCluster) Kill(_ context.Context, node uint64) (commandTime, exitTime time.Duration, err error) {
	cmd := s.processes[node]
	commandTime = s.Now()
	if err := cmd.Process.Kill(); err != nil {
		return 0, 0, err
	}
	_ = cmd.Wait() // reports that the process was killed
	delete(s.processes, node)
	return commandTime, s.Now(), nil
}

func (s *fakeCluster) Restart(_ context.Context, node uint64) error {
	cmd := exec.Command("sleep", "600")
	if err := cmd.Start(); err != nil {
		return err
	}
	s.processes[node] = cmd
	return nil
}

func (s *fakeCluster) Members() []uint64 { return s.nodes }

func (s *fakeCluster) KillAll(ctx context.Context) (commandTime, exitTime time.Duration, err error) {
	commandTime = s.Now()
	for _, id := range s.nodes {
		if _, exitTime, err = s.Kill(ctx, id); err != nil {
			return 0, 0, err
		}
	}
	return commandTime, exitTime, nil
}

func (s *fakeCluster) RestartAll(ctx context.Context) error {
	for _, id := range s.nodes {
		if err := s.Restart(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

func (s *fakeCluster) BreakDisk(_ context.Context, node uint64, f DiskFault) error {
	s.diskFaults[node] = f
	return nil
}

func (s *fakeCluster) DiskHits(_ context.Context, node uint64) (uint64, error) {
	hitCount := s.hits[node]
	if _, ok := s.diskFaults[node]; ok && !s.faultsHaveNoEffect {
		s.hits[node]++
	}
	return hitCount, nil
}

func (s *fakeCluster) HealDisk(_ context.Context, node uint64) error {
	delete(s.diskFaults, node)
	return nil
}

func (s *fakeCluster) CutLinks(_ context.Context, node uint64, cuts ...LinkCut) error {
	if s.processes[node] == nil {
		return errors.New("the node is not running")
	}
	s.cuts[node] = cuts
	return nil
}

func (s *fakeCluster) LinkHits(_ context.Context, node uint64) (uint64, error) {
	hitCount := s.hits[node]
	if _, ok := s.cuts[node]; ok && !s.faultsHaveNoEffect {
		s.hits[node]++
	}
	return hitCount, nil
}

func (s *fakeCluster) HealLinks(_ context.Context, node uint64) error {
	delete(s.cuts, node)
	return nil
}

// prepareFault creates a fault of the given kind and calls its Prepare method.
func (s *fakeCluster) prepareFault(kind string, o Options) Fault {
	s.t.Helper()
	f, err := New(kind, o)
	if err == nil {
		err = f.Prepare(s.t.Context(), s)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return f
}

func TestLeaderKill(t *testing.T) {
	c := startFakeCluster(t, 3)
	f := c.prepareFault(faultkind.LeaderKill, Options{})
	injection, err := f.Inject(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Check(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	if injection.Node != 2 || injection.Effective <= injection.Commanded {
		t.Errorf("got injection %+v, want node 2 as the target and Effective later than Commanded", injection)
	}
	if c.Running(2) || !c.Running(1) || !c.Running(3) {
		t.Error("got the wrong set of running nodes, want only node 2 down")
	}
	if err := f.Heal(t.Context(), c); err != nil || !c.Running(2) {
		t.Errorf("Heal: got error %v, want node 2 running again", err)
	}
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed although the node is running")
	}
}

func TestLeaderKillFailsWithoutLeader(t *testing.T) {
	c := startFakeCluster(t, 1)
	c.leader = 0
	f, err := New(faultkind.LeaderKill, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Prepare(t.Context(), c); err == nil || !c.Running(1) {
		t.Errorf("got %v, want an error and node 1 running", err)
	}
}

func TestNoOpDoesNothing(t *testing.T) {
	c := startFakeCluster(t, 2)
	f, err := New(faultkind.NoOp, Options{})
	if err != nil {
		t.Fatal(err)
	}
	injection, injectErr := f.Inject(t.Context(), c)
	err = errors.Join(f.Prepare(t.Context(), c), injectErr, f.Check(t.Context(), c), f.Heal(t.Context(), c))
	if err != nil {
		t.Fatal(err)
	}
	if injection.Node != 0 || injection.Commanded != injection.Effective || len(c.processes) != 2 {
		t.Errorf("got injection %+v and %d running nodes, want no target node and 2 running nodes", injection,
			len(c.processes))
	}
}

func TestPowerLoss(t *testing.T) {
	c := startFakeCluster(t, 3)
	f := c.prepareFault(faultkind.PowerLoss, Options{})
	if err := f.Check(t.Context(), c); err == nil {
		t.Error("Check passed although all nodes are running")
	}

	injection, err := f.Inject(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Check(t.Context(), c); err != nil || len(c.processes) != 0 {
		t.Errorf("after injection: got Check error %v and %d running processes, want neither", err, len(c.processes))
	}
	if injection.Node != 2 || injection.Effective <= injection.Commanded {
		t.Errorf("got injection %+v, want the leader as the target and Effective later than Commanded", injection)
	}
	if err := c.Restart(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	if err := f.Check(t.Context(), c); err == nil || !strings.Contains(err.Error(), "node 3 is still running") {
		t.Errorf("Check with node 3 running: got %v, want an error that names the node", err)
	}
	if _, _, err := c.Kill(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	if err := f.Heal(t.Context(), c); err != nil || len(c.processes) != 3 {
		t.Errorf("Heal: got error %v and %d running processes, want no error and 3", err, len(c.processes))
	}
}

func TestLeaderDiskFaults(t *testing.T) {
	for _, test := range []struct {
		name string
		opts Options
		want time.Duration
	}{
		{faultkind.LeaderDiskStall, Options{Delay: time.Second}, 0},
		{faultkind.LeaderDiskSlow, Options{}, 20 * time.Millisecond},
		{faultkind.LeaderDiskSlow, Options{Delay: time.Second}, time.Second},
	} {
		c := startFakeCluster(t, 3)
		f := c.prepareFault(test.name, test.opts)
		injection, err := f.Inject(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		if want := map[uint64]DiskFault{2: {Delay: test.want}}; !maps.Equal(c.diskFaults, want) || injection.Node != 2 {
			t.Errorf("%s: got disk faults %v and injection %+v, want %v on the leader", test.name, c.diskFaults, injection, want)
		}
		if err := f.Check(t.Context(), c); err != nil {
			t.Errorf("%s: Check returned %v although the fault affected syncs", test.name, err)
		}
		if err := f.Heal(t.Context(), c); err != nil || len(c.diskFaults) != 0 {
			t.Errorf("%s: after Heal, got error %v and disk faults %v, want neither", test.name, err, c.diskFaults)
		}
	}
}

// A fault that affected no operation has not been tested, so Check must fail.
func TestCheckFailsIfDiskFaultAffectsNoOperation(t *testing.T) {
	c := startFakeCluster(t, 1)
	c.leader = 1
	c.faultsHaveNoEffect = true
	f := c.prepareFault(faultkind.LeaderDiskStall, Options{})
	if _, err := f.Inject(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeoutCause(t.Context(), 50*time.Millisecond, errors.New("test deadline expired"))
	defer cancel()
	if err := f.Check(ctx, c); err == nil || !strings.Contains(err.Error(), "test deadline expired") {
		t.Errorf("Check with an idle disk: got %v, want the context's cancellation cause", err)
	}
}

func TestEveryFaultKindCanBeCreatedAndIsDescribed(t *testing.T) {
	for _, kind := range faultkind.Names() {
		if _, err := New(kind, Options{}); err != nil || faultkind.Describe(kind) == "unknown" {
			t.Errorf("%s: got error %v and description %q, want no error and a description", kind, err, faultkind.Describe(kind))
		}
	}
	if _, err := New(faultkind.LeaderDiskSlow, Options{Delay: -1}); err == nil {
		t.Error("New accepted a negative delay")
	}
	if _, err := New("meteor", Options{}); err == nil || slices.Contains(faultkind.Names(), "meteor") {
		t.Error("New accepted an unknown kind")
	}
}

// Heal does nothing if the fault was not injected. If its context is canceled while it waits, Heal returns the cause.
func TestSlowFollowerHealHonorsCancellation(t *testing.T) {
	f := &followerSlow{}
	if err := f.Heal(t.Context(), nil); err != nil {
		t.Errorf("Heal without an injection: got %v, want no error", err)
	}
	f.stop, f.ended = make(chan struct{}), make(chan error) // simulates a pause loop that never exits
	ctx, cancel := context.WithCancelCause(t.Context())
	cause := errors.New("hung")
	cancel(cause)
	if err := f.Heal(ctx, nil); !errors.Is(err, cause) {
		t.Errorf("got %v, want the context's cancellation cause", err)
	}
}
