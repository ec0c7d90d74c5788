package product

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Product is a third-party server with leader-based replication.
type Product struct {
	// Name is the product's name in results.
	Name string
	// Title is the product's official name.
	Title string
	// Programs lists the executables that must be installed, as paths or as names on PATH.
	Programs []string
	// Install is the command that installs the programs.
	Install string
	// Version returns the version of the programs, such as "3.7.3".
	Version func(ctx context.Context) (string, error)
	// Nodes is the number of nodes in a cluster, and Ports the number of ports per node.
	Nodes, Ports int
	// Promise is one sentence that states the durability of an acknowledged write.
	Promise string
	// Durable is set if acknowledged writes must survive a power loss of all nodes.
	Durable bool
	// Ordered is set if the pipelined commands of a connection must take effect in the order sent. A [Conn] of such a
	// product is a [Pipeliner].
	Ordered bool
	// LeaderUnknown is set if the server cannot report its leader. Cluster.State then sets Follows for every serving node.
	LeaderUnknown bool
	// Routing selects the nodes that receive the load; see [Product.Route]. It is empty without a system file.
	Routing string
	// Renewal is the period of the server's heartbeat or lease renewal, or 0 if it is unknown. Faults are injected at a
	// random offset within this period.
	Renewal time.Duration
	// Maintenance lists the names of the maintenance tasks; see [Maintainer].
	Maintenance []string
	// Position returns "file:line" of a key, such as "read", or of one of Programs. It is nil without a system file.
	Position func(name string) string
	// New returns a cluster that has not been started.
	New func(Place) (Cluster, error)
}

// VersionUnknown is the version of a server that does not report one.
const VersionUnknown = "unknown"

// Place describes where a cluster runs.
type Place struct {
	Nodes []Node
	// StartWithin is the user's time limit for a start, or 0 if there is none.
	StartWithin time.Duration
}

// Cluster configures and queries the nodes of one product. Its methods must be safe for concurrent use.
type Cluster interface {
	// Commands writes a node's configuration files, and returns its processes in start order. It is called before every
	// start, including restarts after a fault.
	Commands(n Node) ([]Command, error)
	// Form joins the nodes into a cluster after their first start. It also creates the resource that the workload uses,
	// such as a bucket, a queue or a table.
	Form(ctx context.Context) error
	// State queries a node's role. It is called up to ten times per second per node, so it must be cheap for the server.
	// It returns an error if the node does not reply before ctx is done.
	State(ctx context.Context, n Node) (State, error)
	// Dial connects to a node. The context applies to this call only.
	Dial(ctx context.Context, n Node) (Conn, error)
	// Close closes the connections used to query the nodes. Callers of Dial close their own connections.
	Close() error
}

// Scripted is a [Cluster] that a system file describes.
type Scripted interface {
	// AfterStart returns the steps that must follow every start of a node, or nil if there are none.
	AfterStart(n Node) func(context.Context) error
	// Hide masks the cluster's secrets in a text, such as a server's log.
	Hide(text string) string
}

// Locate prefixes an error with the position of a key or a program in the product's system file, if it has one.
func Locate(p Product, name string, err error) error {
	if p.Position == nil || err == nil {
		return err
	}
	return fmt.Errorf("%s: %w", p.Position(name), err)
}

// Command describes a process, which must run in the foreground. Killing it also kills its descendants.
type Command struct {
	Program string
	Args    []string
	Env     []string // NAME=VALUE, added to the environment of this process
	Dir     string   // working directory; "" means the node's directory
	User    string   // user that runs the command and owns Dir; ignored unless this process is root
}

// State is the role that a node reports.
type State struct {
	Leads   bool // the node is the leader and accepts writes
	Follows bool // the node is a follower and has caught up
}

// Conn is a connection or a connection pool to one node. Do must be safe for concurrent use.
type Conn interface {
	// Do writes op.Value to op.Key ([loadgen.Set]), or reads op.Key into op.Value ([loadgen.Get]; nil if the key is
	// absent). A nil error is an acknowledgement. [Refused] and [Gone] classify errors. Any other error, including the
	// expiry of ctx, means that the request may have been applied and that the connection is still usable.
	Do(ctx context.Context, op *loadgen.Op) error
	// Close closes the connection, and fails the requests in flight.
	Close() error
}

// Starter is a [Conn] that needs no goroutine per operation. Its Close may be called more than once.
// It may get an operation early, so Do and Start prepare the request, and call [AwaitDue] before they send it.
type Starter interface {
	Conn
	// CanStart reports whether this connection supports Start.
	CanStart() bool
	// Start is like Do, but never waits for the network.
	// It sets op.Sent when it writes the request, and op.Done when it reads a reply.
	Start(op *loadgen.Op, call Call)
}

// Call holds the parameters of [Starter.Start].
type Call struct {
	Deadline time.Time
	Clock    loadgen.Clock
	Batch    *connpool.Batch // while it is held, the request may wait for its Flush
	// Done receives the result exactly once, on any goroutine. It must not block, but may start another operation.
	Done func(error)
}

// Pipeliner is a [Conn] that can send operations without waiting for the replies to earlier ones.
type Pipeliner interface {
	Conn
	// Pipelines sends each list of operations once, on its own connection, and sets their outcomes. Both connections are
	// open before the first operation is sent, so that a restart of the node cannot separate the two lists.
	Pipelines(ctx context.Context, a, b []*loadgen.Op)
}
