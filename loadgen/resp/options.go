package resp

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// NodesMax bounds the known nodes, including those learned from MOVED replies.
const NodesMax = 64

// Options configures a Target. Only Addrs has no default.
type Options struct {
	// Addrs are the client addresses of the cluster's nodes, host:port.
	Addrs []string
	// Nodes maps addresses to the IDs that are reported in Op.Node. Default: no IDs.
	Nodes map[string]uint64 `json:"-"`
	// User and Password are sent with AUTH on each new connection. An empty User selects the default user. Default: no
	// authentication.
	User     string `json:",omitempty"`
	Password string `json:"-"`
	// AllowPlaintext lets the password leave loopback without TLS. Default false: the target refuses such an address,
	// also after a redirect.
	AllowPlaintext bool `json:"-"`
	// TLS, if not nil, encrypts all connections. Without a ServerName, each server's certificate must be valid for the
	// host in its address, also after a redirect. Default: plaintext.
	TLS *tls.Config `json:"-"`
	// Admit, if not nil, is called before each connection of a Target, also after a redirect. An error prevents it.
	Admit func(ctx context.Context, addr string) error `json:"-"`
	// Control, if not nil, is called with each socket before it connects, as in [net.Dialer].
	Control firstcontact.Control `json:"-"`
	// Writes indicates that the load contains writes. A new leader must then accept a write, a DEL of ProbeKey, which
	// rules out Redis replicas. Default false: a read is sufficient until the first write is submitted.
	Writes bool `json:",omitempty"`
	// Conns is the number of permanent connections per node. Reads and writes use different ones, unless there is only
	// one. Default 4.
	Conns int
	// ConnsMax lets the target open further connections to a node, so that operations need not wait behind each other in
	// a pipeline. It has no effect unless it is above Conns. Default 256, or Conns if that is set.
	ConnsMax int
	// InflightPerConnMax limits the queued and unanswered requests per connection; 1 disables pipelining. A node has at
	// most Conns times as many, or ConnsMax if that is more. Further operations wait in the target. Default 1024.
	InflightPerConnMax int
	// WaitingMax caps the operations that wait for a leader or a free connection. Default 262144.
	WaitingMax int
	// DialTimeout bounds one attempt to connect. Default 1 s.
	DialTimeout time.Duration
	// SuspectAfter is how long a reply from the leader may be overdue before the other nodes are probed. Default 100 ms.
	SuspectAfter time.Duration
	// ReplyBytesMax caps the buffer for one reply. Default 64 MiB.
	ReplyBytesMax int
	// ProbeKey is the key that probes use to find the leader. Default "raftmark:probe".
	ProbeKey string
	// Clock must be the generator's clock. Default: a new clock.
	Clock loadgen.Clock `json:"-"`
}

// WithDefaults returns a copy with every zero field at its default.
func (o Options) WithDefaults() Options {
	o.ConnsMax = cmp.Or(o.ConnsMax, o.Conns, connpool.DefaultMax)
	o.Conns = cmp.Or(o.Conns, connpool.DefaultMin)
	o.InflightPerConnMax = cmp.Or(o.InflightPerConnMax, 1024)
	o.DialTimeout = cmp.Or(o.DialTimeout, time.Second)
	o.ReplyBytesMax = cmp.Or(o.ReplyBytesMax, 64<<20)

	tracker := o.tracker().WithDefaults()
	o.WaitingMax = tracker.WaitingMax
	o.SuspectAfter = tracker.SuspectAfter
	o.ProbeKey = tracker.ProbeKey
	o.Clock = tracker.Clock
	return o
}

func (o Options) tracker() leader.Options {
	return leader.Options{
		Writes:       o.Writes,
		SuspectAfter: o.SuspectAfter,
		WaitingMax:   o.WaitingMax,
		ProbeKey:     o.ProbeKey,
		Clock:        o.Clock,
	}
}

// Validate returns all validation errors. Call WithDefaults first.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(len(o.Addrs) > 0 && len(o.Addrs) <= NodesMax,
		"Addrs: %d given, want 1 to %d", len(o.Addrs), NodesMax)
	for i, addr := range o.Addrs {
		_, port, err := net.SplitHostPort(addr)
		errs.Check(err == nil && port != "", "Addrs[%d] = %q: want host:port", i, addr)
	}

	errs = append(errs, o.checkPlaintext(o.Addrs...))
	errs.Check(o.User == "" || o.Password != "", "User = %q without Password: want both or none", o.User)
	errs.Check(o.Conns > 0 && o.Conns <= connpool.ConnsMax, "Conns = %d: want 1 to %d", o.Conns, connpool.ConnsMax)
	errs.Check(o.ConnsMax == o.Conns || (o.ConnsMax >= 0 && o.ConnsMax <= connpool.ConnsMax),
		"ConnsMax = %d: want 1 to %d", o.ConnsMax, connpool.ConnsMax)
	errs.Check(o.InflightPerConnMax > 0 && o.InflightPerConnMax <= 1<<16,
		"InflightPerConnMax = %d: want 1 to %d", o.InflightPerConnMax, 1<<16)
	errs.Check(o.WaitingMax > 0, "WaitingMax = %d: want above 0", o.WaitingMax)
	errs.Check(o.ReplyBytesMax >= 1<<10, "ReplyBytesMax = %d: want 1024 or more", o.ReplyBytesMax)
	errs.Check(o.DialTimeout > 0, "DialTimeout = %v: want above 0", o.DialTimeout)
	errs.Check(o.SuspectAfter > 0, "SuspectAfter = %v: want above 0", o.SuspectAfter)
	return errs.Err()
}
