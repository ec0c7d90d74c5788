package advise

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/election"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/valid"
)

// Network describes the links between the nodes.
type Network struct {
	RoundTrip time.Duration
	Jitter    time.Duration // maximum deviation of a round trip, in either direction
	Loss      float64       // fraction of packets
	Bandwidth int64         // bytes per second; 0 if unknown
}

// Bounds of the supported network parameters.
const (
	RoundTripMin = 100 * time.Microsecond
	RoundTripMax = 2 * time.Second
	LossMax      = 0.1
)

// Options describe the environment to advise on. Network is required; other zero fields select the defaults.
type Options struct {
	Network Network
	// Sync is the latency of a write followed by an fsync.
	Sync time.Duration
	// SpuriousPerDay is the acceptable number of spurious elections per day.
	SpuriousPerDay float64
	// Pauses describes how often, and for how long, the hosts pause. Default: the "quiet" preset.
	Pauses Pauses
	// Measured holds the round trips that Network was derived from, if any.
	Measured []RoundTrips
	// Transports, if not nil, benchmarks each transport under the given network conditions.
	Transports func(context.Context, Network) ([]Transport, error)
	// Trials is the number of simulated crashes per candidate. Default 1000.
	Trials int
	// Progress, if not nil, receives a description of each step.
	Progress func(string)
}

// Transport is the commit latency of one transport, measured in the network lab (an emulated network).
type Transport struct {
	Name    string    // as spelled in scenario files
	P99     float64   // commit latency, in milliseconds
	Runs    []float64 // the p99 of each run
	Invalid bool      // the measurement failed its validity checks
}

// Price holds the simulated outage and spurious election rate for one election timeout range.
type Price struct {
	election.Timeouts
	OutageP50, OutageP95 Estimate // seconds from the crash to the new leader's first commit
	Spurious             Estimate // elections per day without a crash
	Events               int      // number of simulated pauses and losses
}

// Answer holds the recommendation and the estimates that support it.
type Answer struct {
	Options    Options
	Prices     []Price // sorted by timeout
	Best       int     // index into Prices; -1 if none is acceptable
	Transports []Transport
	NoLab      error // why Transports is empty
}

func (o Options) withDefaults() Options {
	o.Trials = cmp.Or(o.Trials, 1000)
	if o.Pauses.Source == "" {
		o.Pauses, _ = ParsePauses("quiet") // the preset always parses
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	return o
}

// Validate returns all validation errors. The messages refer to the command-line flags.
func (o Options) Validate() error {
	var errs valid.Errors
	n := o.Network
	errs.Check(n.RoundTrip >= RoundTripMin && n.RoundTrip <= RoundTripMax, "--rtt: %v, want %v to %v", n.RoundTrip,
		RoundTripMin, RoundTripMax)
	errs.Check(n.Jitter >= 0 && n.Jitter <= n.RoundTrip, "--jitter: %v, want 0s to the round trip (%v)", n.Jitter,
		n.RoundTrip)
	errs.Check(n.Loss >= 0 && n.Loss <= LossMax, "--loss: %v, want 0 to %v (%g%%)", n.Loss, LossMax, 100*LossMax)
	errs.Check(o.Sync >= 0 && o.Sync <= time.Second, "--fsync-latency: %v, want 0s to 1s", o.Sync)
	errs.Check(o.SpuriousPerDay >= 0, "--spurious-per-day: %v, want 0 or more", o.SpuriousPerDay)
	return errs.Err()
}

// For returns the advice for a network.
func For(ctx context.Context, o Options) (Answer, error) {
	if err := o.Validate(); err != nil {
		return Answer{}, err
	}

	o = o.withDefaults()
	a := Answer{Options: o, NoLab: errors.New("--lab measures TLS and QUIC, in about three minutes")}
	if o.Transports != nil {
		o.Progress("measuring transports in the network lab")
		a.Transports, a.NoLab = o.Transports(ctx, o.Network)
	}
	if err := ctx.Err(); err != nil {
		return a, context.Cause(ctx)
	}

	acceptable := func(p Price) bool { return p.Spurious.High <= o.SpuriousPerDay }
	for _, t := range candidates(o) {
		o.Progress(fmt.Sprintf("simulating election timeouts of %s", t))
		price, err := priceOf(ctx, o, a.lossDelay(), t)
		if err != nil {
			return a, fmt.Errorf("simulate elections of %s: %w", t, err)
		}
		a.Prices = append(a.Prices, price)
		if n := len(a.Prices); n > 1 && acceptable(price) && acceptable(a.Prices[n-2]) {
			break // longer timeouts only lengthen the outage
		}
	}

	makeMonotone(a.Prices)
	a.Best = slices.IndexFunc(a.Prices, acceptable)
	return a, nil
}

// makeMonotone raises each spurious election rate to at least the rate of the next longer timeout. The true rate never
// increases with the timeout, but sampling noise can reverse the order of nearly equal estimates.
func makeMonotone(prices []Price) {
	for i := len(prices) - 2; i >= 0; i-- {
		e := &prices[i].Spurious
		next := prices[i+1].Spurious
		e.Value = max(e.Value, next.Value)
		e.Low = max(e.Low, next.Low)
		e.High = max(e.High, next.High)
	}
}

// candidates returns the election timeouts to simulate, shortest first. They are round numbers, and at least as long as
// the time needed to collect votes.
func candidates(o Options) []election.Timeouts {
	vote := 2*(o.Network.RoundTrip+o.Network.Jitter) + 2*o.Sync
	var all []election.Timeouts
	for _, ms := range []time.Duration{20, 50, 100, 150, 300, 500, 1000, 2000, 5000, 10_000} {
		if least := ms * time.Millisecond; least >= vote {
			all = append(all, election.Timeouts{Min: least, Max: 2 * least})
		}
	}
	return all
}

const (
	// quicProbe is QUIC's maximum acknowledgement delay. quic-go waits for this delay plus two round trips before it
	// probes for a lost packet.
	quicProbe = 25 * time.Millisecond
	// tcpProbe is Linux's minimum retransmission timeout.
	tcpProbe = 200 * time.Millisecond
)

// lossDelay returns the additional delay of a heartbeat that was lost once.
func (a Answer) lossDelay() time.Duration {
	probe := tcpProbe
	if best, outcome := a.transport(); outcome == stats.Better && best.Name == "quic" {
		probe = quicProbe
	}
	return probe + 2*a.Options.Network.RoundTrip
}

// priceOf simulates crashes, pauses and packet losses with the election timeouts t.
func priceOf(ctx context.Context, o Options, retransmit time.Duration, t election.Timeouts) (p Price, err error) {
	p.Timeouts = t
	if p.Spurious, p.Events, err = spurious(ctx, o.classes(t, retransmit), max(rateMax, o.SpuriousPerDay)); err != nil {
		return p, err
	}
	p.OutageP50, p.OutageP95, err = o.outages(ctx, t, retransmit)
	return p, err
}
