package calibrate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/exchange"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/transport/faults"
)

// A transport's measurement time is split equally between appends and heartbeats. An eighth of each half is warm-up.
const laneShare, laneWarmupShare = 2, 8

// TransportEachMax is the maximum time spent on one transport, including warm-up.
const TransportEachMax = 300 * time.Millisecond

// Transport describes a peer transport whose round trips are measured.
type Transport struct {
	// Name is any value of server.Config.Transport but mem. Required.
	Name string
	// PayloadBytes is the length of the entry in each append.
	PayloadBytes int
	// Links are optional fault rules that each endpoint applies to outgoing traffic. Link names this set of rules.
	Links []faults.Rule
	Link  string
}

// extend returns c with the round trips of opts.Transports, and measures those that c lacks.
func extend(ctx context.Context, c result.Calibration, opts Options) (result.Calibration, error) {
	var known []result.TransportRTT
	var missing []Transport
	for _, t := range opts.Transports {
		i := slices.IndexFunc(c.Transports, func(rtt result.TransportRTT) bool {
			return rtt.Name == t.Name && rtt.PayloadBytes == t.PayloadBytes && rtt.Link == t.Link
		})
		if i < 0 {
			missing = append(missing, t)
		} else {
			known = append(known, c.Transports[i])
		}
	}

	measured, err := measureTransports(ctx, opts.Dir, opts.Each, missing)
	if err != nil {
		return result.Calibration{}, fmt.Errorf("calibrate transports: %w", err)
	}
	c.Transports = append(known, measured...)
	return c, nil
}

// measureTransports times the round trips of each transport between two endpoints in this process.
func measureTransports(
	ctx context.Context, dir string, each time.Duration, transports []Transport,
) (all []result.TransportRTT, err error) {
	if len(transports) == 0 {
		return nil, nil
	}

	certificates, err := os.MkdirTemp(dir, ".calibrate-*")
	if err != nil {
		return nil, fmt.Errorf("create the certificate directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(certificates)) }()

	lane := min(each, TransportEachMax) / laneShare
	for _, t := range transports {
		trips, err := exchange.MeasureLocal(ctx, exchange.LocalOptions{
			Dir:       certificates,
			Transport: t.Name,
			Links:     t.Links,
			SizeBytes: t.PayloadBytes,
			Warmup:    lane / laneWarmupShare,
			Duration:  lane - lane/laneWarmupShare,
		})
		if err != nil {
			return nil, err
		}

		all = append(all, result.TransportRTT{
			Name:           t.Name,
			PayloadBytes:   t.PayloadBytes,
			Link:           t.Link,
			RTTUs:          observe.HistogramQuantiles(trips.Append),
			HeartbeatRTTUs: observe.HistogramQuantiles(trips.Heartbeat),
		})
	}

	return all, nil
}
