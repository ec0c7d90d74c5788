package live

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/system/ownnodes"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/raft"
)

const (
	// RateDefault is the initial load in writes per second, and KeyPrefix the prefix of its keys.
	RateDefault = 500
	KeyPrefix   = "raftmark:live:"
	rateMax     = 50_000 // maximum of the page's rate slider
	// diskDelay is added to each fsync of a slow disk.
	diskDelay = 50 * time.Millisecond
	// faultTimeout bounds a request to one node, and changeTimeout a membership change.
	faultTimeout, changeTimeout = 5 * time.Second, time.Minute
)

// action is a command sent by the browser.
type action struct {
	Do   string      `json:"do"`
	Node raft.NodeID `json:"node"` // 0 means the current leader
	Rate int         `json:"rate"`
}

// nodeFaults are the faults that the page has injected into one process.
type nodeFaults struct {
	paused, isolated, slow bool
}

// Controls generates load on a local cluster, and executes the actions that the user requests on the page.
type Controls struct {
	board   *Board
	cluster *cluster.Cluster
	system  *ownnodes.System
	dir     string
	clock   loadgen.Clock
	target  *resp.Target

	stopPolling, stopDiagnosing func()

	loadMu      sync.Mutex
	stopLoad    context.CancelFunc // nil if no load is running
	stopMeasure func()
	loads       sync.WaitGroup

	mu     sync.Mutex
	faults map[int]nodeFaults // keyed by process ID, because a restart clears a node's faults
}

// Control shows the local cluster in dir on the board, and starts a load on it. The caller must Close the result.
func Control(b *Board, c *cluster.Cluster, dir string) (*Controls, error) {
	k := &Controls{board: b, cluster: c, dir: dir, clock: loadgen.NewClock(), faults: map[int]nodeFaults{}}
	k.system = &ownnodes.System{Cluster: c, Rules: "live"}
	var err error
	if k.target, err = resp.New(k.system.ClientOptions(k.clock)); err != nil {
		return nil, fmt.Errorf("create the client of the live page: %w", err)
	}
	k.stopPolling = b.pollNodes(c, k.faultsOf)
	k.stopDiagnosing = every(time.Second, func(ctx context.Context) { b.Diagnose(ctx, c, 3*time.Second) })
	if err := k.setRate(RateDefault); err != nil {
		return nil, errors.Join(err, k.Close())
	}
	return k, nil
}

// Close stops the load. No action may be in progress.
func (k *Controls) Close() error {
	k.stopPolling()
	k.stopDiagnosing()
	err := errors.Join(k.setRate(0), k.target.Close())
	k.loads.Wait()
	return err
}

// setRate replaces the load generator. The old one completes its operations in the background.
func (k *Controls) setRate(rate int) error {
	if rate < 0 || rate > rateMax {
		return fmt.Errorf("rate %d: must be 0 to %d", rate, rateMax)
	}

	// A generator closes the shared target when its Drain timeout expires, so Drain must far exceed the operation timeout.
	generator, err := loadgen.New(loadgen.Options{
		Rate:     float64(rate),
		Drain:    time.Hour,
		Clock:    k.clock,
		Workload: loadgen.Workload{Keys: 1000, KeyPrefix: KeyPrefix},
	}, k.target, k.board)
	if err != nil {
		return err
	}

	k.loadMu.Lock()
	defer k.loadMu.Unlock()

	k.board.change(func(s *state) { s.Rate = &rate })
	if k.stopLoad != nil {
		k.stopLoad()
		if rate == 0 {
			k.stopMeasure()
			k.stopLoad = nil
		}
	} else if rate > 0 {
		k.stopMeasure = k.board.Measure()
	}

	if rate > 0 {
		var ctx context.Context
		ctx, k.stopLoad = context.WithCancel(context.Background())
		k.loads.Go(func() {
			if err := generator.Run(ctx); err != nil {
				k.board.Note("the load stopped: " + err.Error())
			}
		})
	}
	return nil
}

func (k *Controls) faultsOf(n *cluster.Node) nodeFaults {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.faults[n.Pid()]
}

func (k *Controls) setFaults(n *cluster.Node, change func(*nodeFaults)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if pid := n.Pid(); pid != 0 {
		f := k.faults[pid]
		change(&f)
		k.faults[pid] = f
	}
}

func (k *Controls) do(ctx context.Context, a action) error {
	limit := faultTimeout
	if a.Do == "add" || a.Do == "remove" {
		limit = changeTimeout
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	switch a.Do {
	case "rate":
		return k.setRate(a.Rate)
	case "heal":
		return k.heal(ctx)
	case "add":
		if len(k.cluster.Nodes()) >= cluster.NodesMax {
			return fmt.Errorf("add a node: the page allows at most %d nodes", cluster.NodesMax)
		}
		k.board.Fault("add a node")
		_, err := localcluster.Add(ctx, k.dir)
		k.target.Know(k.system.ClientAddrs()...)
		return err
	case "kill", "pause", "isolate", "slow", "remove":
		n, name, err := k.victim(ctx, a.Node)
		if err == nil {
			err = k.inject(ctx, a.Do, n, name)
		}
		return err
	default:
		return fmt.Errorf("action %.20q: must be rate, kill, pause, isolate, slow, heal, add or remove", a.Do)
	}
}

// victim returns the node with the given ID, or the leader if id is 0, together with its label for the timeline.
func (k *Controls) victim(ctx context.Context, id raft.NodeID) (*cluster.Node, string, error) {
	if id != raft.None {
		if n := k.cluster.Node(id); n != nil {
			return n, fmt.Sprint("node ", id), nil
		}
		return nil, "", fmt.Errorf("node %d is not in the cluster", id)
	}
	n, err := k.cluster.Leader(ctx)
	if err != nil {
		return nil, "", fmt.Errorf("find the leader: %w", err)
	}
	return n, fmt.Sprintf("node %d (leader)", n.ID()), nil
}

func (k *Controls) inject(ctx context.Context, verb string, n *cluster.Node, name string) (err error) {
	id := uint64(n.ID())
	had := k.faultsOf(n)
	switch {
	case verb == "remove":
		k.board.Fault("remove " + name)
		return localcluster.Remove(ctx, k.dir, n.ID())
	case !n.Running():
		return fmt.Errorf("%s is down", name)
	case verb == "kill":
		k.board.Fault("kill " + name)
		_, _, err = k.system.Kill(ctx, id)
	case had.paused:
		return fmt.Errorf("%s is paused: heal it first", name)
	case verb == "pause":
		k.board.Fault("pause " + name)
		_, _, err = k.system.Pause(ctx, id)
		k.setFaults(n, func(f *nodeFaults) { f.paused = err == nil })
	case verb == "isolate" && !had.isolated:
		k.board.Fault("isolate " + name)
		k.setFaults(n, func(f *nodeFaults) { f.isolated = true }) // set first: a failed request may still take effect
		err = k.system.CutLinks(ctx, id, fault.LinkCut{Send: true, Receive: true})
	case verb == "slow" && !had.slow:
		k.board.Fault("slow disk on " + name)
		k.setFaults(n, func(f *nodeFaults) { f.slow = true })
		err = k.system.BreakDisk(ctx, id, fault.DiskFault{Delay: diskDelay})
	}

	return err
}

// heal removes the injected faults from all nodes. Killed nodes are restarted automatically by the supervisor.
func (k *Controls) heal(ctx context.Context) (all error) {
	for _, n := range k.cluster.Nodes() {
		id := uint64(n.ID())
		f := k.faultsOf(n)
		var err error
		if f.paused {
			err = k.system.Resume(ctx, id)
		}
		if f.isolated && err == nil {
			err = k.system.HealLinks(ctx, id)
		}
		if f.slow && err == nil {
			err = k.system.HealDisk(ctx, id)
		}
		if err == nil {
			k.setFaults(n, func(f *nodeFaults) { *f = nodeFaults{} })
		}

		all = errors.Join(all, err)
	}

	return all
}
