package system

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// minimalSystem implements only the required methods of System. The running node with the lowest ID is the leader.
type minimalSystem struct {
	clock  clock.Clock
	isDown [4]atomic.Bool
}

func (*minimalSystem) Members() []uint64 { return []uint64{1, 2, 3} }
func (*minimalSystem) Client(loadgen.Clock, connpool.Size) (Client, error) {
	return nil, errors.ErrUnsupported
}
func (*minimalSystem) Release() error { return nil }

// Look returns the running nodes, and marks the leader.
func (s *minimalSystem) Look(context.Context) (runningNodes []Seen) {
	for _, node := range s.Members() {
		if !s.isDown[node].Load() {
			runningNodes = append(runningNodes, Seen{Node: node, Leads: len(runningNodes) == 0})
		}
	}
	return runningNodes
}

type killableSystem struct{ minimalSystem }

func (k *killableSystem) Running(node uint64) bool { return !k.isDown[node].Load() }

func (k *killableSystem) Restart(_ context.Context, node uint64) error {
	k.isDown[node].Store(false)
	return nil
}

func (k *killableSystem) Kill(_ context.Context, node uint64) (commandTime, exitTime time.Duration, err error) {
	k.isDown[node].Store(true)
	return k.clock.Now(), k.clock.Now(), nil
}

type stoppableSystem struct{ killableSystem }

func (s *stoppableSystem) Stop(ctx context.Context, node uint64) (commandTime, exitTime time.Duration, err error) {
	return s.Kill(ctx, node)
}

// Check must accept a fault if and only if the system implements the methods that the fault needs. Each accepted fault
// must then run without an error.
func TestCheckAcceptsExactlyTheSupportedFaults(t *testing.T) {
	clk := clock.New()
	for want, s := range map[string]System{
		"noop": &minimalSystem{clock: clk},
		"leader-kill follower-kill power-loss noop": &killableSystem{minimalSystem{clock: clk}},
		"leader-kill leader-shutdown rolling-restart follower-kill power-loss noop": &stoppableSystem{
			killableSystem{minimalSystem{clock: clk}},
		},
	} {
		kinds := slices.DeleteFunc(faultkind.Names(), func(kind string) bool { return Check(s, kind) != nil })
		if got := strings.Join(kinds, " "); got != want {
			t.Errorf("%T: got supported faults %s, want %s", s, got, want)
		}
		for _, kind := range kinds {
			ctx := t.Context()
			c := Adapt(s, clk)
			f, err := fault.New(kind, fault.Options{})
			if err = cmp.Or(err, f.Prepare(ctx, c)); err != nil {
				t.Fatal(err)
			}
			injection, err := f.Inject(ctx, c)
			if err = errors.Join(err, f.Check(ctx, c), f.Heal(ctx, c)); err != nil || len(s.Look(ctx)) != 3 ||
				injection.Effective < injection.Commanded {
				t.Errorf("%s: got injection %+v, error %v and running nodes %v; "+
					"want no error, ordered timestamps and 3 running nodes", kind, injection, err, s.Look(ctx))
			}
		}
	}
}

// sharedDiskSystem can kill nodes, but declares that it does not support power loss.
type sharedDiskSystem struct{ killableSystem }

// Lacks returns the reason why the system does not support a kind of fault, or "" if there is none.
func (*sharedDiskSystem) Lacks(kind string) string {
	return map[string]string{faultkind.PowerLoss: "the nodes share a disk"}[kind]
}

func TestCheckNamesTheFaultAndTheReason(t *testing.T) {
	const want = "fault leader-pause: the benchmark cannot pause a node in this system\n" +
		"fault power-loss: the nodes share a disk"
	if err := Check(&sharedDiskSystem{}, faultkind.LeaderKill, faultkind.LeaderPause, faultkind.PowerLoss); err == nil ||
		err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// The chaos fault injects randomly chosen faults, so it must require every capability that those faults require. The
// chaos fault never chooses a fault that needs an emulated network, Kubernetes pods or power control.
func TestChaosRequiresCapabilitiesOfAllFaultsItInjects(t *testing.T) {
	chaos, _ := faultkind.Find(faultkind.Chaos)
	for _, name := range faultkind.Names() {
		k, _ := faultkind.Find(name)
		for _, capability := range k.Needs() {
			if !k.Lab && !k.Pods && !k.Power && !slices.Contains(chaos.Needs(), capability) {
				t.Errorf("fault %s requires the capability to %s, but the chaos fault does not require it", name, capability)
			}
		}
	}
}

type customLeaderSystem struct{ minimalSystem }

func (*customLeaderSystem) Leader(context.Context) (uint64, error) { return 3, nil }

func TestCustomLeaderMethodOverridesDefault(t *testing.T) {
	for want, s := range map[uint64]System{1: &minimalSystem{}, 3: &customLeaderSystem{}} {
		if got, err := Adapt(s, clock.New()).Leader(t.Context()); got != want || err != nil {
			t.Errorf("%T: got leader %d and error %v, want leader %d", s, got, err, want)
		}
	}
}
