package exchange

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// LocalOptions configure [MeasureLocal].
type LocalOptions struct {
	// Dir is the directory for the certificates; it must exist. Required for tls and quic.
	Dir string
	// Transport is any value of server.Config.Transport but mem. Required.
	Transport string
	// Links are the fault rules that each endpoint applies to outgoing traffic. Default none.
	Links []faults.Rule
	// SizeBytes is the length of the entry in each append. Required.
	SizeBytes int
	// Warmup is the untimed period and Duration the timed period, per lane. Duration is required.
	Warmup, Duration time.Duration
}

// RoundTrips holds the round-trip times of appends and heartbeats, in nanoseconds. They are measured from Send to
// delivery of the reply, with one message in flight.
type RoundTrips struct {
	Append, Heartbeat *hdrhistogram.Histogram
}

// MeasureLocal opens two endpoints in this process with a node's transport, times round trips between them, and closes
// them. Round trips between two processes, as with [Start], are slower because of cross-process wake-ups.
func MeasureLocal(ctx context.Context, o LocalOptions) (trips RoundTrips, err error) {
	config := server.Config{Transport: o.Transport}
	faulty := Options{Executable: "none", Dir: o.Dir, Config: config}.Validate()
	if transportkind.Named(o.Transport).Plaintext() && o.Dir == "" {
		faulty = nil
	}
	if o.SizeBytes < 0 || o.Warmup < 0 || o.Duration <= 0 {
		faulty = errors.Join(faulty, fmt.Errorf("SizeBytes = %d, Warmup = %v, Duration = %v: want 0 or more, and a duration "+
			"above 0", o.SizeBytes, o.Warmup, o.Duration))
	}
	if faulty != nil {
		return trips, fmt.Errorf("exchange options: %w", faulty)
	}

	open := openCommand{Config: config}
	if transportkind.Named(o.Transport).Encrypted {
		open.Config.TLSDir = filepath.Join(o.Dir, "tls")
		if err := cluster.WriteCertificates(open.Config.TLSDir, clusterName, int(echoNode)); err != nil {
			return trips, err
		}
	}

	ends := map[raft.NodeID]*end{driverNode: {}, echoNode: {}}
	addresses := map[raft.NodeID]string{}
	for id, e := range ends {
		defer func() { err = errors.Join(err, e.close()) }()
		open.Node = id
		config := configOf(&open)
		config.Logger = nil
		config.EnableFaults = len(o.Links) > 0
		config.LinkFaults = o.Links
		if addresses[id], err = e.openWith(id, config); err != nil {
			return trips, err
		}
	}

	for _, id := range []raft.NodeID{echoNode, driverNode} { // the driver connects last: it waits for a reply
		peer := driverNode + echoNode - id
		if err := ends[id].connectTo(ctx, &peerCommand{Node: peer, Address: addresses[peer]}); err != nil {
			return trips, err
		}
	}
	return ends[driverNode].roundTrips(ctx, o)
}

// windowsMax is the maximum number of attempts to measure a lane. On a busy host, a measurement window may end before
// any round trip completes.
const windowsMax = 5

func (e *end) roundTrips(ctx context.Context, o LocalOptions) (trips RoundTrips, err error) {
	for _, lane := range []struct {
		message raft.Message
		into    **hdrhistogram.Histogram
	}{
		{raft.Message{Kind: raft.MsgAppend, Span: spanOf(o.SizeBytes, 1)}, &trips.Append},
		{raft.Message{Kind: raft.MsgHeartbeat}, &trips.Heartbeat},
	} {
		for window := 0; window < windowsMax && (window == 0 || (*lane.into).TotalCount() == 0); window++ {
			l := e.newLoop(lane.message, 1)
			l.timed.From = o.Warmup
			l.timed.To = o.Warmup + o.Duration
			if err := e.complete(ctx, l); err != nil {
				return trips, fmt.Errorf("round trips over %s: %w", o.Transport, err)
			}
			*lane.into = l.histogram
		}
	}

	return trips, nil
}
