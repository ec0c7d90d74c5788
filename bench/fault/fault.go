package fault

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// DelayMax is the maximum value of Options.Delay.
const DelayMax = time.Minute

// Options configure a fault. Each kind of fault ignores the options that do not apply to it.
type Options struct {
	// Delay is the latency that leader-disk-slow adds to each fsync, at most DelayMax. Default 20 ms, typical of a
	// spinning disk.
	Delay time.Duration
	// Seed determines the target follower, the intervals of the flapping fault and the sequence of the chaos fault. Zero
	// is a valid seed, but makes the flapping fault use the nodes' own seeds.
	Seed uint64
	// Region holds the nodes that region-loss disconnects.
	Region []uint64
}

// WithDefaults returns a copy with every zero field at its default.
func (o Options) WithDefaults() Options {
	o.Delay = cmp.Or(o.Delay, 20*time.Millisecond)
	return o
}

// Validate checks the options. Call it after WithDefaults.
func (o Options) Validate() error {
	if o.Delay < 0 || o.Delay > DelayMax {
		return fmt.Errorf("Delay: %v, want above 0 and at most %v", o.Delay, DelayMax)
	}
	return nil
}

// Cluster is a running cluster that faults act on. All timestamps come from the same clock as Now.
type Cluster interface {
	// Leader returns the current leader.
	Leader(ctx context.Context) (uint64, error)
	// Members returns all nodes, including those that are down.
	Members() []uint64
	// Kill sends SIGKILL to the node's process and waits for it to exit. It returns the times of the signal and the exit.
	Kill(ctx context.Context, node uint64) (commanded, gone time.Duration, err error)
	// KillAll kills all processes at once. It returns the times of the first signal and the last exit.
	KillAll(ctx context.Context) (commanded, gone time.Duration, err error)
	// Running reports whether the node's process exists.
	Running(node uint64) bool
	// Restart starts a stopped node on its existing data, and returns when the process is running.
	Restart(ctx context.Context, node uint64) error
	// RestartAll restarts all nodes concurrently.
	RestartAll(ctx context.Context) error
	// Stop shuts the node down gracefully (SIGTERM), which transfers leadership first. It returns the times of the signal
	// and the exit. If ctx is done first, it kills the process and returns an error.
	Stop(ctx context.Context, node uint64) (commanded, gone time.Duration, err error)
	// Pause sends SIGSTOP to the node's process. It returns the times at which the signal was sent and took effect.
	Pause(ctx context.Context, node uint64) (commanded, stopped time.Duration, err error)
	// Paused reports whether the node's process is suspended.
	Paused(node uint64) (bool, error)
	// Resume continues a paused process (SIGCONT).
	Resume(ctx context.Context, node uint64) error
	// TransferLeadership asks the node, which must be the leader, to transfer leadership. It returns the new leader.
	TransferLeadership(ctx context.Context, node uint64) (to uint64, err error)
	// AwaitCaughtUp waits for a leader, reads its commit index, and waits until all nodes have applied that index.
	AwaitCaughtUp(ctx context.Context) error
	// BreakDisk delays or blocks each fsync of the node's log, until HealDisk or until the process exits.
	BreakDisk(ctx context.Context, node uint64, f DiskFault) error
	// DiskHits returns the number of fsync calls that BreakDisk has affected.
	DiskHits(ctx context.Context, node uint64) (uint64, error)
	// HealDisk undoes BreakDisk. Blocked calls continue.
	HealDisk(ctx context.Context, node uint64) error
	// CutLinks blocks traffic between the node and its peers, until HealLinks or until the process exits.
	CutLinks(ctx context.Context, node uint64, cuts ...LinkCut) error
	// LinkHits returns the number of messages or packets that CutLinks has affected at the node.
	LinkHits(ctx context.Context, node uint64) (uint64, error)
	// HealLinks undoes CutLinks at the node.
	HealLinks(ctx context.Context, node uint64) error
	// Now returns the current time on the cluster's clock.
	Now() time.Duration
}

// DiskFault describes what happens to each fsync of a node's log.
type DiskFault struct {
	// Delay is added to each call; 0 blocks it until HealDisk.
	Delay time.Duration
}

// LinkCut describes which links of a node are cut.
type LinkCut struct {
	// Peer is the node at the other end; 0 means all peers.
	Peer uint64
	// Send and Receive select the directions, as seen from the node.
	Send, Receive bool
	// If FlapMin and FlapMax are set, the link alternates between cut and healthy at random intervals in that range.
	FlapMin, FlapMax time.Duration
	Seed             uint64
}

// Injection records the actions of a fault and their times on the cluster's clock.
type Injection struct {
	Node      uint64 // the target node; the leader if all nodes were affected; 0 if there is no target
	Commanded time.Duration
	Effective time.Duration
	// SparedLeader is set if a region was lost, and the leader was not in it.
	SparedLeader bool
	// Steps lists the actions of a multi-step fault. Note describes the fault's random choices.
	Steps []Step
	Note  string
}

// Step is one action. Node is 0 if the action has no single target.
type Step struct {
	At   time.Duration
	Node uint64
	Kind string
	Note string
}

// Fault is a fault that is injected in one trial.
type Fault interface {
	// Prepare chooses the target.
	Prepare(ctx context.Context, c Cluster) error
	// Inject starts the fault.
	Inject(ctx context.Context, c Cluster) (Injection, error)
	// Check returns an error if the fault did not take effect. It may wait for the effect.
	Check(ctx context.Context, c Cluster) error
	// Heal undoes the fault.
	Heal(ctx context.Context, c Cluster) error
}

// New returns a fault of the given kind.
func New(kind string, o Options) (Fault, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("options of fault %s: %w", kind, err)
	}

	switch kind {
	case faultkind.LeaderKill:
		return &kill{}, nil
	case faultkind.LeaderPause:
		return &pause{}, nil
	case faultkind.LeaderShutdown:
		return &shutdown{}, nil
	case faultkind.LeaderTransfer:
		return &leaderTransfer{}, nil
	case faultkind.FollowerKill:
		return &kill{victim{follower: true, seed: o.Seed}}, nil
	case faultkind.FollowerSlow:
		return &followerSlow{follower: true, seed: o.Seed}, nil
	case faultkind.RollingRestart:
		return &rollingRestart{}, nil
	case faultkind.Chaos:
		return newChaos(o), nil
	case faultkind.LeaderIsolate:
		return &links{plan: isolate(LinkCut{Send: true, Receive: true})}, nil
	case faultkind.LeaderIsolateSend:
		return &links{plan: isolate(LinkCut{Send: true})}, nil
	case faultkind.LeaderIsolateRecv:
		return &links{plan: isolate(LinkCut{Receive: true})}, nil
	case faultkind.PartialPartition:
		return &links{plan: loseOne}, nil
	case faultkind.Bridge:
		return &links{plan: bridge}, nil
	case faultkind.Flapping:
		return &links{plan: isolate(LinkCut{
			Send:    true,
			Receive: true,
			FlapMin: flapMin,
			FlapMax: flapMax,
			Seed:    o.Seed,
		})}, nil
	case faultkind.LeaderDiskStall:
		return &leaderDisk{}, nil
	case faultkind.LeaderDiskSlow:
		slow := &leaderDisk{}
		slow.fault.Delay = o.Delay
		return slow, nil
	case faultkind.HostLoss:
		return &hostLoss{}, nil
	case faultkind.RegionLoss:
		return &regionLoss{nodes: o.Region}, nil
	case faultkind.PodDelete:
		return &podDelete{}, nil
	case faultkind.PowerLoss:
		return &powerLoss{}, nil
	case faultkind.LeaderPowerLoss:
		return &leaderPowerLoss{}, nil
	case faultkind.NoOp:
		return noOp{}, nil
	default:
		return nil, fmt.Errorf("fault kind %q: must be one of %v", kind, faultkind.Names())
	}
}
