package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// Node is a member of the cluster, running or not. Its methods are safe for concurrent use.
type Node struct {
	cluster    *Cluster
	id         raft.NodeID
	config     server.Config
	configFile string
	logFile    string

	mu   sync.Mutex
	last *incarnation // nil before the first start
	away bool         // the node's pod was deleted
	// earlier holds the events recorded on the node's previous hosts. earlierBytes is their size in the event file.
	earlier      []TimedEvent
	earlierBytes int
}

// ID returns the node's ID.
func (n *Node) ID() raft.NodeID { return n.id }

// ClientAddr returns the address for Redis clients.
func (n *Node) ClientAddr() string { return n.config.Peers[n.id].Client }

// AdminAddr returns the address of the HTTP admin port.
func (n *Node) AdminAddr() string { return n.config.AdminListen }

// Dir returns the directory with the node's configuration, log file and data.
func (n *Node) Dir() string { return filepath.Dir(n.configFile) }

// DataDir returns the node's data directory, on the node's host.
func (n *Node) DataDir() string { return n.config.DataDir }

// LogFile returns the file with the node's output. For a remote node, the file is fetched when the cluster is closed.
func (n *Node) LogFile() string { return n.logFile }

// Config returns the configuration that was written to the node's configuration file.
func (n *Node) Config() server.Config { return n.config }

// Pid returns the node's process ID, or 0 if it is not running.
func (n *Node) Pid() int {
	if p := n.current(); p.running() {
		return p.Pid()
	}
	return 0
}

// Running reports whether the node's process exists.
func (n *Node) Running() bool { return n.Pid() != 0 }

func (n *Node) current() *incarnation {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.last
}

func (n *Node) start() error {
	n.mu.Lock()
	defer n.mu.Unlock()

	if err := n.cluster.usable(); err != nil { // a later Close will stop the process started below
		return err
	}
	if n.last.running() {
		return fmt.Errorf("start node %d: it is already running", n.id)
	}

	p, err := n.cluster.run(n)
	if err != nil {
		return fmt.Errorf("start node %d: %w", n.id, err)
	}
	n.last = &incarnation{Running: p}
	n.cluster.options.Logger.Info("node process started", "node", uint64(n.id), "pid", p.Pid())
	go n.watch(n.last)
	return nil
}

// watch waits for p to exit and fails the cluster if the exit was not requested.
func (n *Node) watch(p *incarnation) {
	<-p.Done()
	if p.exitRequested.Load() {
		return
	}
	err := fmt.Errorf("node %d exited unexpectedly: %w", n.id, p.End())
	n.cluster.options.Logger.Error("node exited unexpectedly", "node", uint64(n.id), "err", err)
	n.cluster.fail(err)
}

// Failure returns the exit status and last output of the node's process, or nil while it is running.
func (n *Node) Failure() error {
	if p := n.current(); p != nil && !p.running() {
		return p.End()
	}
	return nil
}

// Kill sends SIGKILL and waits for the process to exit. It returns the times of the signal and of the exit.
func (n *Node) Kill() (commanded, effective time.Duration, err error) {
	p := n.current()
	if !p.running() {
		return 0, 0, fmt.Errorf("kill node %d: it is not running", n.id)
	}
	p.exitRequested.Store(true)
	commanded = n.cluster.clock.Now()
	if err := p.Signal(syscall.SIGKILL); err != nil {
		return 0, 0, fmt.Errorf("kill node %d: %w", n.id, err)
	}
	<-p.Done()
	n.cluster.options.Logger.Info("node process killed", "node", uint64(n.id))
	// A remote host's clock is approximate, so the exit may appear to precede the request.
	return commanded, max(commanded, n.cluster.clock.At(p.End().At)), nil
}

// Stop sends SIGTERM. The node transfers leadership, finishes the requests in flight and exits. If ctx is done first,
// Stop kills the node. It returns the times of the signal and of the exit.
func (n *Node) Stop(ctx context.Context) (commanded, effective time.Duration, err error) {
	p := n.current()
	if !p.running() {
		return 0, 0, fmt.Errorf("stop node %d: it is not running", n.id)
	}
	commanded = n.cluster.clock.Now()
	if err := n.stop(ctx.Done()); err != nil {
		return 0, 0, fmt.Errorf("stop node %d: %w", n.id, err)
	}
	return commanded, n.cluster.clock.At(p.End().At), nil
}

// Restart starts a killed or stopped node on its existing data, and returns when its ports accept connections. A node
// with an in-memory log cannot restart, because it has lost its vote.
func (n *Node) Restart(ctx context.Context) error {
	if n.config.LogStorage == server.StorageMem {
		return fmt.Errorf("restart node %d: not possible with log_storage mem, because it has forgotten its vote", n.id)
	}
	if err := n.awaitMachine(ctx); err != nil {
		return fmt.Errorf("restart node %d: %w", n.id, err)
	}
	return n.run(ctx, "restart")
}

// run starts the node's process and waits until it responds.
func (n *Node) run(ctx context.Context, verb string) error {
	if err := n.start(); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, n.cluster.options.ReadyTimeout)
	defer cancel()

	p := n.current()
	for {
		if _, err := n.Status(ctx); err == nil {
			return nil
		}
		select {
		case <-p.Done():
			return fmt.Errorf("%s node %d: %w", verb, n.id, p.End())
		case <-ctx.Done():
			return fmt.Errorf("%s node %d: %w", verb, n.id, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
}

// Status returns the node's status.
func (n *Node) Status(ctx context.Context) (server.Status, error) {
	var s server.Status
	return s, n.get(ctx, "/status", &s)
}

// StatusWithHash is like Status, but the node also reads and hashes its whole state.
func (n *Node) StatusWithHash(ctx context.Context) (server.Status, error) {
	var s server.Status
	before, err := n.Status(ctx)
	if err != nil { // a hung node fails here, long before hashTimeout
		return s, err
	}
	client := n.AdminClient()
	client.Timeout = hashTimeout + time.Duration(before.Raft.LastApplied)*hashTimePerEntry
	return s, n.askWith(ctx, client, http.MethodGet, "/status?hash=1", nil, &s)
}

// LogChain returns the chain hash over the stored entries (after, upto].
func (n *Node) LogChain(ctx context.Context, after, upto raft.Index) (server.LogChain, error) {
	var c server.LogChain
	client := n.AdminClient()
	client.Timeout = n.cluster.http.Timeout + time.Duration(upto-min(after, upto))*hashTimePerEntry
	return c, n.askWith(ctx, client, http.MethodGet, fmt.Sprintf("/log/chain?after=%d&upto=%d", after, upto), nil, &c)
}

// Stages returns the node's timings of the sampled entries.
func (n *Node) Stages(ctx context.Context) (server.StagesAnswer, error) {
	var answer server.StagesAnswer
	err := n.get(ctx, "/stages", &answer)
	if m := n.cluster.options.machines(); m != nil && err == nil {
		convertStages(&answer, m.Clock(n.id))
	}
	return answer, err
}

func (n *Node) get(ctx context.Context, path string, into any) error {
	return n.ask(ctx, http.MethodGet, path, nil, into)
}

// ask sends one request to the node's admin port. The request and response bodies are JSON.
func (n *Node) ask(ctx context.Context, method, path string, body, into any) error {
	return n.askWith(ctx, n.cluster.http, method, path, body, into)
}

func (n *Node) askWith(ctx context.Context, client *http.Client, method, path string, body, into any) error {
	if err := adminhttp.Call(ctx, client, method, n.AdminAddr(), path, body, into); err != nil {
		return fmt.Errorf("query node %d for %s: %w", n.id, path, err)
	}
	return nil
}

// stop sends SIGTERM, and kills the node if it is still running when the grace channel is closed.
func (n *Node) stop(grace <-chan struct{}) error {
	p := n.current()
	if !p.running() {
		return nil
	}

	p.exitRequested.Store(true)
	err := errors.Join(p.Signal(syscall.SIGCONT), p.Signal(syscall.SIGTERM))
	if err == nil {
		select {
		case <-p.Done():
			return nil
		case <-grace:
		}
	}

	select {
	case <-p.Done(): // the process had already exited
		return nil
	default:
	}

	n.cluster.options.Logger.Warn("node did not stop, killing it", "node", uint64(n.id))
	_ = p.Signal(syscall.SIGKILL) // fails only if the process has exited
	<-p.Done()
	return nil
}
