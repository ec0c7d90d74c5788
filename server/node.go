package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/logqueue"
	"github.com/raftmark/raftmark/internal/version"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/handshake"
)

// Node is one running server of the cluster. Create it with [Start]; its methods are safe for concurrent use.
type Node struct {
	config      Config
	pid         int
	version     string
	started     time.Time
	incarnation uint64

	parts
	replica  *replica.Replica
	recorder *recorder
	commands *commands
	space    *diskSpace
	dataDir  *dataDir
	files    *descriptorGuard
	clients  *resp.Server // nil without a client port
	window   resp.Window  // the replica's admission window, which paces the clients
	admin    *http.Server // nil without an admin port
	adminNet net.Listener

	adminHandshakes *handshake.Limiter // nil unless the admin port has TLS

	password   *access.Verifier // nil without a password
	adminToken *access.Verifier // nil without a token
	// certificates holds the certificates of the ports that have their own, by the port's name.
	certificates map[string]*access.ServerCertificate

	changing         sync.RWMutex // orders membership changes; see changeInBackground
	membersMu        sync.Mutex   // serializes writes to members
	members          atomic.Pointer[members]
	membersChanged   chan struct{} // capacity 1
	leader           atomic.Uint64 // the leader's ID, as last reported by the replica's loop
	connected        connected
	transferTarget   atomic.Uint64                     // target of this node's last leadership transfer
	refusedAsRemoved atomic.Bool                       // no leader is known, and peers refuse this node as removed
	quarantined      atomic.Bool                       // whether the node is quarantined; see type quarantine
	quarantine       *quarantine                       // wraps the transport, and drops messages during a quarantine
	reach            *reachReports                     // wraps n.quarantine, and adds learners' connectivity reports
	oneWayVoters     atomic.Pointer[[]raft.NodeID]     // voters connected in one direction only; see watchLinks
	stalledEntry     atomic.Uint64                     // index that does not commit, or 0; see watchReplication
	atLeaderLoss     atomic.Pointer[transport.Metrics] // transport counters when the leader was lost

	serving  sync.WaitGroup // the accept loops and background goroutines
	stopping atomic.Bool
	// stopped is closed when the node has shut down, or has abandoned a hung disk operation.
	stopped  chan struct{}
	finished sync.Once
	failed   atomic.Pointer[error] // the first fatal error
	mu       sync.Mutex
	cause    error // the result of Wait: the fatal error, or an error from closing
}

// Start validates c, opens the data directory and starts the node. The node runs until [Node.Stop], [Node.Abort] or a
// storage failure (fail-stop). If Start returns an error, nothing is left running.
func Start(c Config) (*Node, error) {
	c = c.WithDefaults()
	if err := c.Validate(); err != nil {
		return nil, errors.Join(ConfigError{err}, c.closeListeners())
	}
	c.Logger = logqueue.Wrap(c.Logger)
	defer logqueue.Flush(c.Logger)

	if c.Seed == 0 {
		c.Seed = uint64(time.Now().UnixNano())
	}

	n := &Node{
		config:         c,
		pid:            os.Getpid(),
		version:        version.Of().String(),
		started:        time.Now(),
		stopped:        make(chan struct{}),
		membersChanged: make(chan struct{}, 1),
	}

	if err := n.openSecrets(); err != nil {
		return nil, errors.Join(err, n.closeListeners())
	}
	if err := n.listen(); err != nil {
		return nil, err
	}
	if err := n.open(); err != nil {
		return nil, errors.Join(err, n.closeListeners())
	}

	n.makeDataPrivate()
	if err := n.serve(); err != nil {
		n.shutDown(context.Background(), func() {})
		return nil, err
	}

	n.recorder.record(EventRecord{Kind: EventStart})
	n.warnOfExposures()
	c.Logger.Info("node started", "node", uint64(c.Node), "peer", c.PeerListen, "client", n.ClientAddr(),
		"admin", n.AdminAddr(), "incarnation", n.incarnation, "version", n.version)
	return n, nil
}

// listen opens the ports first, so that a port conflict changes nothing on disk.
func (n *Node) listen() error {
	for _, p := range []struct {
		field, address string
		listener       *net.Listener
	}{
		{"client_listen", n.config.ClientListen, &n.config.ClientListener},
		{"admin_listen", n.config.AdminListen, &n.config.AdminListener},
	} {
		if *p.listener != nil || p.address == "" {
			continue
		}
		l, err := net.Listen("tcp", p.address)
		if err != nil {
			return errors.Join(fmt.Errorf("%s: %w", p.field, err), n.closeListeners())
		}
		*p.listener = l
	}

	return nil
}

func (n *Node) closeListeners() error { return n.config.closeListeners() }

func (c Config) closeListeners() error {
	for _, l := range []net.Listener{c.PeerListener, c.ClientListener, c.AdminListener} {
		if l != nil {
			_ = l.Close() // no connection was accepted yet
		}
	}
	return nil
}

// open opens the data directory and starts the replica.
func (n *Node) open() (err error) {
	if n.files, err = newDescriptorGuard(n.config.Logger); err != nil {
		return err
	}

	n.config.shareCPUs()
	defer n.config.procs.Return()

	n.space = newDiskSpace(n.config)
	if err := n.space.admitAfterCleanup(n.config); err != nil {
		return err
	}

	c := n.config
	c.telemetry = n.newTelemetry()
	p, err := openParts(c)
	if err != nil {
		return err
	}
	n.parts = p
	n.incarnation = p.incarnationID.Incarnation
	n.config.known = p.known
	n.setMembers(n.config.initialMembers(), 0)
	n.quarantine = &quarantine{PeerTransport: p.transport, claims: p.claims}
	n.reach = &reachReports{Transport: n.quarantine}

	if n.recorder, err = openRecorder(n.config, p.watch); err != nil {
		return failing(PartEvents, errors.Join(err, p.close()))
	}
	if n.dataDir, err = openDataDir(n.config, p.files); err != nil {
		n.recorder.close()
		return failing(PartData, errors.Join(err, p.close()))
	}
	defer func() {
		if err != nil {
			n.dataDir.close()
		}
	}()

	o := n.config.replicaOptions()
	o.Log = p.log
	o.Transport = n.reach
	o.Machine = p.machine
	o.Snapshots = p.snapshots
	o.Prober, _ = p.transport.(replica.Prober)
	o.Logger = n.config.Logger.With("node", uint64(n.config.Node))
	o.Observe = n.observe
	o.OnAdmissionWindow = n.window.Resize
	o.Telemetry, o.Procs = p.telemetry, n.config.procs
	o.OldestDiskOperation = func() time.Duration { return p.watch.Oldest().Age() }
	n.configureSpace(&o)

	_, writesBack := p.machine.(replica.WriteBackMachine)
	o.Core.ApplyUnsynced = o.Core.ApplyUnsynced && writesBack
	o.Core.Incarnation, o.Core.QuietTicks = n.incarnation, n.quietTicks()
	if err := o.WithDefaults().Validate(); err != nil {
		n.recorder.close()
		return errors.Join(ConfigError{err}, p.close())
	}
	if n.replica, err = replica.Start(o); err != nil { // on error, Start has closed the components
		n.recorder.close()
		return n.causeOf(errors.Join(err, p.release()))
	}

	n.settingsCheck.start(n.replica.TrustLeases)
	n.warnIfMembersDiffer()
	return nil
}

// serve starts the client and admin servers and the background goroutines. A server that fails immediately triggers a
// shutdown, which closes both servers and waits for n.serving. To avoid a race with that shutdown, serve creates both
// servers before it starts either, and counts itself in n.serving until it returns.
func (n *Node) serve() error {
	n.serving.Add(1)
	defer n.serving.Done()

	n.commands = newCommands(n)
	if l := n.config.ClientListener; l != nil {
		options := n.config.respOptions()
		options.TLS = n.portTLS(n.config.clientSecurity())
		options.Window = &n.window
		options.RequireLogin = n.password != nil
		clients, err := resp.NewServer(n.files.clients(l), n.commands, options)
		if err != nil {
			return errors.Join(err, n.closeListeners())
		}
		n.clients = clients
		n.commands.limitReplies(clients)
	}

	if l := n.config.AdminListener; l != nil {
		n.admin = newAdmin(n)
		n.adminNet = l
		l = n.files.admin(l)
		config := n.portTLS(n.config.adminSecurity())
		if config != nil {
			n.adminHandshakes = handshake.NewLimiter()
			l = n.adminHandshakes.ForHTTP(n.admin, l, config)
		}
		n.serving.Go(func() { n.watchPort("admin port", n.admin.Serve(l), http.ErrServerClosed) })
	}
	if n.clients != nil {
		n.serving.Go(func() { n.watchPort("client port", n.clients.Serve(), resp.ErrClosed) })
		n.serving.Go(n.releaseClients)
	}

	n.serving.Go(n.watchReplica)
	n.watchDisk()
	n.serving.Go(n.watchDataDir)
	n.serving.Go(n.watchDiskSpace)
	n.serving.Go(n.watchDeadValues)
	n.serving.Go(n.followMembers)
	n.serving.Go(n.followCluster)
	n.serving.Go(n.watchReplication)
	n.serving.Go(n.watchRefusals)
	n.serving.Go(func() { n.watchSecret(n.config.clientSecurity(), n.password) })
	n.serving.Go(func() { n.watchSecret(n.config.adminSecurity(), n.adminToken) })
	for _, p := range n.config.ports() {
		n.serving.Go(func() { n.watchCertificate(p) })
	}
	return nil
}

// watchPort stops the node if serving one of its ports has failed.
func (n *Node) watchPort(name string, err, expected error) {
	if err != nil && !errors.Is(err, expected) {
		n.fail(fmt.Errorf("serve %s: %w", name, err))
	}
}

// watchReplica stops the node if its replica fails.
func (n *Node) watchReplica() {
	<-n.replica.Done()
	if err := n.replica.Err(); err != nil {
		n.fail(err)
	}
}

// Stop shuts the node down gracefully: it transfers leadership and completes the commands in flight, unless ctx is done
// first. It returns after all resources are released. The result is the error that had already stopped the node, or an
// error from closing its components.
func (n *Node) Stop(ctx context.Context) error {
	n.recorder.record(EventRecord{Kind: EventStop})
	n.releaseFaults()
	n.shutDown(ctx, func() {
		n.transferLeadership(ctx)
		n.drainClients(ctx)
	})
	return n.Wait()
}

func (n *Node) transferLeadership(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, 2*n.config.ElectionMin)
	defer cancel()
	if err := n.replica.TransferLeadership(limited); err != nil {
		n.config.Logger.Info("leadership transfer failed; stopping anyway", "node", uint64(n.config.Node), "err", err)
	}
}

// A node that is shutting down keeps redirecting clients to the leader until no request has arrived for the duration
// clientIdleTime, but no longer than clientRedirectMax.
const (
	clientIdleTime    = 10 * time.Millisecond
	clientRedirectMax = 200 * time.Millisecond
)

// drainClients closes the client port after clients have moved to the leader and requests in flight are answered.
func (n *Node) drainClients(ctx context.Context) {
	if n.clients == nil {
		return
	}
	if !n.isLeader() {
		n.redirectUntilIdle(ctx)
		if n.isLeader() { // another stopping node has transferred leadership to this node
			n.transferLeadership(ctx)
			n.redirectUntilIdle(ctx)
		}
	}
	_ = n.clients.Shutdown(ctx) // if ctx expires, Shutdown closes the remaining connections
}

func (n *Node) redirectUntilIdle(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, clientRedirectMax)
	defer cancel()
	n.clients.Lull(limited, clientIdleTime)
}

func (n *Node) isLeader() bool { return raft.NodeID(n.leader.Load()) == n.config.Node }

// Abort stops the node immediately and breaks its client and peer connections. To simulate a crash of a separate
// process, use SIGKILL instead.
func (n *Node) Abort() error {
	n.releaseFaults()
	n.shutDown(context.Background(), n.closeClients)
	return n.Wait()
}

func (n *Node) closeClients() {
	if n.clients != nil {
		n.clients.Close()
	}
}

// shutDown stops all components. Only the first call does the work, and later calls wait for it.
func (n *Node) shutDown(ctx context.Context, endClients func()) {
	if n.stopping.CompareAndSwap(false, true) {
		endClients()
		n.dataDir.repair()
		err := errors.Join(n.replica.Halt(), n.release())
		if n.admin != nil {
			_ = n.admin.Close()
		}
		n.serving.Wait()
		n.dataDir.close()
		n.telemetry.Close()
		n.recorder.close()
		if err != nil {
			n.setCause(n.causeOf(err))
		}
		n.finish()
	}

	<-n.stopped // closed by the first caller, or by giveUp
}

// Wait blocks until the node has stopped. It returns the error that stopped the node or that occurred while closing,
// which is a [StorageError] after a storage failure. It does not wait for an operation that is hung on a failed disk.
func (n *Node) Wait() error {
	<-n.stopped
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.cause
}

// Done is closed when Wait returns.
func (n *Node) Done() <-chan struct{} { return n.stopped }

// Replica returns the node's replica.
func (n *Node) Replica() *replica.Replica { return n.replica }

// Config returns the effective configuration.
func (n *Node) Config() Config { return n.config }

// Incarnation returns how many times the data directory has been opened, including this start.
func (n *Node) Incarnation() uint64 { return n.incarnation }

// ClientAddr returns the address of the client port, or "" when it is off.
func (n *Node) ClientAddr() string {
	if n.clients == nil {
		return ""
	}
	return n.clients.Addr().String()
}

// AdminAddr returns the address of the admin port, or "" when it is off.
func (n *Node) AdminAddr() string {
	if n.adminNet == nil {
		return ""
	}
	return n.adminNet.Addr().String()
}
