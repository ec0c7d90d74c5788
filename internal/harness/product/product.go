package product

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Product is a server that keeps what is written on several nodes under a leader.
type Product struct {
	// Name is that of its folder, and of --servers.
	Name string
	// Title is what its makers call it.
	Title string
	// Programs have to be on the machine: names that are looked up on PATH, or paths.
	Programs []string
	// Install is the line that installs them.
	Install string
	// Version returns the version of the programs, as in "3.7.3".
	Version func(ctx context.Context) (string, error)
	// Nodes is how many a cluster has, and Ports how many each needs.
	Nodes, Ports int
	// Promise says in a sentence what an acknowledged write has behind it.
	Promise string
	// Tuned says in a few words what is set in the place of the defaults to miss a leader after Place.Election; "" when
	// nothing can be, and there is only the row of the defaults.
	Tuned string
	// TimeoutMin is the shortest failure-detection timeout that the server allows; 0 if it has no relevant minimum.
	TimeoutMin time.Duration
	// Hardened lists the durability settings that the league changes from the shipped ones; "" if none.
	Hardened string
	// AsShipped returns the server without the settings of Hardened; nil if there is no such variant.
	AsShipped func() Product
	// Documentation is the address of the page on which the project describes its durability settings; "" if unknown.
	Documentation string
	// LeaderUnknown means that the server cannot be asked for its leader. State then reports only whether a node serves,
	// as Follows.
	LeaderUnknown bool
	// Renewal is the period of the server's heartbeat or lease renewal, or 0 if it is unknown. The instant of a fault is
	// drawn over this period.
	Renewal time.Duration
	// RenewalAt returns Renewal for a [Place.Election] above 0; nil if Renewal does not depend on it.
	RenewalAt func(election time.Duration) time.Duration
	// New returns a cluster that has not been started.
	New func(Place) (Cluster, error)
}

// VersionUnknown is the version of a server that does not report one.
const VersionUnknown = "unknown"

// Place is where a cluster lives.
type Place struct {
	Nodes []Node
	// Election is how long a leader may be silent before it is replaced; 0 leaves the server's defaults.
	Election time.Duration
}

// Cluster is the nodes of one server. Its methods are called from several goroutines.
type Cluster interface {
	// Commands returns what runs on a node, in the order of its start. It is called before each start, the first one and
	// those after a fault, and writes what the programs read.
	Commands(n Node) ([]Command, error)
	// Form makes one cluster of the nodes, all of which were just started for the first time, and what the load writes
	// to: a bucket, a queue, a table.
	Form(ctx context.Context) error
	// State asks a node. It is called up to ten times a second for each, has to cost the server next to nothing, and
	// returns an error when the node does not answer by the end of ctx.
	State(ctx context.Context, n Node) (State, error)
	// Dial connects to a node. The context is for this call only.
	Dial(ctx context.Context, n Node) (Conn, error)
	// Close ends the connections that were kept to ask the nodes. Those of Dial are their owners'.
	Close() error
}

// Command is a process. It stays in the foreground; what it leaves behind is ended with it.
type Command struct {
	Program string
	Args    []string
	Env     []string // NAME=VALUE, added to the environment of this process
	Dir     string   // it works in; "" is the node's folder
	User    string   // it runs as, when this process is root's, and the owner that Dir is given; "" is root
}

// State is what a node says of itself.
type State struct {
	Leads   bool // it leads, and takes writes
	Follows bool // it follows a leader, and has what that has but for the last moment
}

// Conn is a connection to a node, or several behind one name. Do is called from many goroutines.
type Conn interface {
	// Do writes op.Value to op.Key ([loadgen.Set]), or reads op.Key into op.Value ([loadgen.Get]; nil when it is not
	// there). Without an error it was acknowledged. Errors are made by [Refused] and [Gone]; any other one is of a request
	// that may have been applied, on a connection that goes on. The end of ctx is such an error.
	Do(ctx context.Context, op *loadgen.Op) error
	// Close closes the connection, and fails the requests in flight.
	Close() error
}
