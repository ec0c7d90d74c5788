package leader

import (
	"cmp"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// SuspectAfter is how long a reply may be overdue before the tracker probes the other nodes. The tracker cannot observe
// a shorter outage of a leader that stops replying without closing its connections.
const SuspectAfter = 100 * time.Millisecond

// ProbeKey is the default key of a probe.
const ProbeKey = "raftmark:probe"

// ProbeValue is the value of a probe that writes. It does not occur in a server's files by chance.
const ProbeValue = "raftmark-ready-1"

// Options configures a Tracker.
type Options struct {
	// Writes makes all probes writes, which rules out nodes that serve only reads. Default false: probes are reads until
	// the first write is submitted.
	Writes bool
	// SuspectAfter replaces the constant of that name. Outages are comparable only if it is the same.
	SuspectAfter time.Duration
	// WaitingMax limits the operations that wait for a leader or a free connection. Default 262144.
	WaitingMax int
	// ProbeKey replaces the constant of that name.
	ProbeKey string
	// Found, if not nil, is called whenever a probe has changed the leader. It must not block.
	Found func()
	// Clock must be the generator's clock. Default: a new clock.
	Clock loadgen.Clock
}

// WithDefaults returns a copy with every zero field at its default.
func (o Options) WithDefaults() Options {
	o.SuspectAfter = cmp.Or(o.SuspectAfter, SuspectAfter)
	o.WaitingMax = cmp.Or(o.WaitingMax, 1<<18)
	o.ProbeKey = cmp.Or(o.ProbeKey, ProbeKey)

	if o.Clock == (loadgen.Clock{}) {
		o.Clock = loadgen.NewClock()
	}
	return o
}
