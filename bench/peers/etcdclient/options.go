package etcdclient

import (
	"cmp"
	"fmt"
	"net"
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
)

// The values of Options.At, which selects the server for each operation.
const (
	AtLeader = "leader" // the leader, or any server while there is no leader
	AtAny    = "any"    // round robin over all servers; followers forward to the leader
)

// ServersMax is the maximum number of addresses.
const ServersMax = 64

// Options configures a Target. Only Addrs has no default.
type Options struct {
	// Addrs are the client addresses of the servers, host:port.
	Addrs []string
	// Conns is the number of clients per server, each with its own connection, 1 to 256. More clients spread the load;
	// fewer clients batch more requests into each socket write. Default 4.
	Conns int
	// At is AtLeader or AtAny. Default AtLeader.
	At string
	// DialTimeout bounds one connection attempt and one status query. Default 1 s.
	DialTimeout time.Duration
	// StatusInterval is the interval between status queries to a server. A shorter one finds a new leader sooner, but adds
	// load. Default 100 ms.
	StatusInterval time.Duration
	// BackoffMin and BackoffMax bound the exponential backoff between connection attempts, and before retrying an
	// operation that was definitely not applied. Default 1 ms and 20 ms.
	BackoffMin time.Duration
	BackoffMax time.Duration
	// ProbeKey is read to check that the cluster is serving. Default "raftmark:probe".
	ProbeKey string
	// Clock is the run's clock, and should be the generator's. Default: a new clock on this host.
	Clock loadgen.Clock `json:"-"`
}

// WithDefaults returns a copy with every zero field at its default.
func (o Options) WithDefaults() Options {
	o.Conns = cmp.Or(o.Conns, 4)
	o.At = cmp.Or(o.At, AtLeader)
	o.DialTimeout = cmp.Or(o.DialTimeout, time.Second)
	o.StatusInterval = cmp.Or(o.StatusInterval, 100*time.Millisecond)
	o.BackoffMin = cmp.Or(o.BackoffMin, time.Millisecond)
	o.BackoffMax = cmp.Or(o.BackoffMax, 20*time.Millisecond)
	o.ProbeKey = cmp.Or(o.ProbeKey, "raftmark:probe")
	if o.Clock == (loadgen.Clock{}) {
		o.Clock = loadgen.NewClock()
	}
	return o
}

// Validate returns all validation errors. Call it after WithDefaults.
func (o Options) Validate() error {
	var faults valid.Errors
	faults.Check(len(o.Addrs) > 0 && len(o.Addrs) <= ServersMax,
		"Addrs: %d given, want 1 to %d", len(o.Addrs), ServersMax)
	for i, addr := range o.Addrs {
		_, port, err := net.SplitHostPort(addr)
		faults.Check(err == nil && port != "", "Addrs[%d] = %q: want host:port", i, addr)
	}
	faults.Check(o.Conns > 0 && o.Conns <= 256, "Conns = %d: want 1 to 256", o.Conns)
	faults.Check(o.At == AtLeader || o.At == AtAny, "At = %q: want %s or %s", o.At, AtLeader, AtAny)
	faults.Check(o.DialTimeout > 0, "DialTimeout = %v: want above 0", o.DialTimeout)
	faults.Check(o.StatusInterval > 0, "StatusInterval = %v: want above 0", o.StatusInterval)
	faults.Check(o.BackoffMin > 0, "BackoffMin = %v: want above 0", o.BackoffMin)
	faults.Check(o.BackoffMax >= o.BackoffMin,
		"BackoffMax = %v: want BackoffMin = %v or more", o.BackoffMax, o.BackoffMin)
	return faults.Err()
}

// Settings holds the effective options and the client's fixed configuration.
type Settings struct {
	Options
	Client          string // the library and its version
	MaxUnaryRetries uint   // clientv3.Config.MaxUnaryRetries; 1 disables retries
	GRPCRetries     bool   // whether gRPC's configurable retries are on; transparent retries always are
	WaitForReady    bool   // whether a call waits for an unreachable server
}

// Settings returns the effective settings, for a report.
func (o Options) Settings() Settings {
	return Settings{
		Options: o, Client: "go.etcd.io/etcd/client/v3 v" + version.Version, MaxUnaryRetries: unaryAttempts,
	}
}

// String returns a one-line summary.
func (s Settings) String() string {
	at := "the leader"
	if s.At == AtAny {
		at = "all servers in turn"
	}
	return fmt.Sprintf("etcd through %s, %d connections to each of %d servers, operations to %s; the client's own retries "+
		"are off", s.Client, s.Conns, len(s.Addrs), at)
}
