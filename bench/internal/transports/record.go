package transports

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/exchange"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/nodesettings"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/transport"
)

// rowKey identifies a test case across runs.
type rowKey struct {
	mode, beside   string
	size, inFlight int
}

func keyOf(r *result.ExchangeRow) rowKey {
	return rowKey{mode: r.Mode, beside: r.Beside, size: r.SizeBytes, inFlight: r.InFlight}
}

// record takes the transport measurements of one arm.
type record struct {
	arm *experiment.Arm
	measurements
}

// measurements is what the runs of an arm append.
type measurements struct {
	Rows    []result.ExchangeRow
	Samples []sample // of the undisturbed rows
	Ledger  result.TransportLedger
	// HasLedger is set once Ledger describes the sockets.
	HasLedger bool
	Used      nodesettings.Record
	// Handshakes counts the TLS handshakes of reconnections, and Resumed counts those that resumed a session.
	Handshakes, Resumed uint64
}

// sample holds the distributions behind one row.
type sample struct {
	Row                 int // the index in Rows
	Times, Lag, FromDue stats.Buckets
	TookUs              []float64 // connection setup times
}

// add appends a row, and its distributions unless the row is disturbed.
func (x *record) add(r *result.ExchangeRow, s sample) {
	if !r.Disturbed() {
		s.Row = len(x.Rows)
		x.Samples = append(x.Samples, s)
	}
	x.Rows = append(x.Rows, *r)
}

// pooled holds the distributions of one point over all runs.
type pooled struct {
	times, lag, fromDue, tookUs result.Quantiles
}

func (x *record) pool(key rowKey) pooled {
	times := exchange.NewHistogram()
	lag := exchange.NewHistogram()
	fromDue := exchange.NewHistogram()
	var tookUs []float64
	for _, s := range x.Samples {
		if keyOf(&x.Rows[s.Row]) == key {
			s.Times.AddTo(times)
			s.Lag.AddTo(lag)
			s.FromDue.AddTo(fromDue)
			tookUs = append(tookUs, s.TookUs...)
		}
	}

	return pooled{
		times:   observe.HistogramQuantiles(times),
		lag:     observe.HistogramQuantiles(lag),
		fromDue: observe.HistogramQuantiles(fromDue),
		tookUs:  observe.QuantilesOf(tookUs),
	}
}

func (x *record) addLoop(r *result.ExchangeRow, l *exchange.Loop, c exchange.Cell) {
	r.Mode = string(l.Mode)
	r.SizeBytes = l.SizeBytes
	r.InFlight = l.InFlight
	r.N = c.Times.TotalCount()
	r.Messages = c.Messages
	r.PerS = c.Completed / l.Duration.Seconds()
	r.BytesPerS = r.PerS * float64(l.SizeBytes)
	setTimes(r, c.Times)
	setUsed(r, c.Used, c.Used.Socket, c.Messages)
	x.add(r, sample{Times: stats.BucketsOf(c.Times)})
}

func (x *record) addBeats(r *result.ExchangeRow, o *exchange.Beat, b exchange.Beats) {
	r.Mode, r.Beside, r.InFlight = result.ModeHeartbeat, string(o.Background), 1
	r.N = b.Times.TotalCount()
	r.Messages = int64(b.Sent)
	r.Lost = int64(b.Lost)
	r.BytesPerS = float64(b.BackgroundBytes) / max(b.Lasted, o.Duration).Seconds()
	setTimes(r, b.Times)

	if q := observe.HistogramQuantiles(b.Lag); q.P99 != nil {
		r.LagP99Us = *q.P99
	} else if q.Max != nil {
		r.LagP99Us = *q.Max
	}
	if len(b.Snapshots) > 0 {
		r.SnapshotUs = us(stats.Median(slices.Sorted(slices.Values(b.Snapshots))))
	}

	r.Foreign = b.Used.Foreign
	x.add(r, sample{Times: stats.BucketsOf(b.Times), Lag: stats.BucketsOf(b.Lag), FromDue: stats.BucketsOf(b.FromDue)})
}

func (x *record) addConnections(r *result.ExchangeRow, o *exchange.Connect, c exchange.Connections) {
	r.Mode = result.ModeConnect
	r.Beside = result.ConnectFresh
	if o.Again {
		r.Beside = result.ConnectAgain
		x.Handshakes += c.Handshakes
		x.Resumed += c.Resumed
	}

	r.N = int64(len(c.Took))
	r.Messages = int64(len(c.Took))
	took := make([]float64, len(c.Took))
	for i, d := range c.Took {
		took[i] = us(d)
	}

	q := observe.QuantilesOf(took)
	r.P50Us, r.MaxUs = observe.OrAbsent(q.P50), observe.OrAbsent(q.Max)
	setUsed(r, c.Used, nil, r.Messages)
	if c.Socket != nil {
		// Count both directions at the connecting node only. The other end would count the same bytes again.
		r.SocketBytes = float64(c.Socket.SendBytes+c.Socket.ReceiveBytes) / float64(r.N)
	}

	x.add(r, sample{TookUs: took})
}

func us(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1000 }

func setTimes(r *result.ExchangeRow, h *hdrhistogram.Histogram) {
	q := observe.HistogramQuantiles(h)
	for into, v := range map[*float64]*float64{
		&r.P50Us:  q.P50,
		&r.P90Us:  q.P90,
		&r.P99Us:  q.P99,
		&r.P999Us: q.P999,
		&r.MaxUs:  q.Max,
	} {
		*into = observe.OrAbsent(v)
	}
}

// setUsed sets the resource usage per message.
func setUsed(r *result.ExchangeRow, u exchange.Used, s *transport.SocketMetrics, messages int64) {
	r.Foreign = u.Foreign
	if messages == 0 {
		return
	}

	n := float64(messages)
	r.CPUUs = us(u.CPU) / n
	r.Allocs = float64(u.Allocs) / n
	r.AllocBytes = float64(u.AllocBytes) / n
	if u.Softirq >= 0 {
		r.SoftirqUs = us(u.Softirq) / n
	}
	if u.LoopbackBytes >= 0 {
		r.LoopbackBytes = float64(u.LoopbackBytes) / n
		r.LoopbackPackets = float64(u.LoopbackPackets) / n
	}
	if s == nil {
		return
	}

	r.SocketBytes = float64(s.SendBytes) / n
	r.SendCalls = float64(s.Sends) / n
	r.ReadCalls = float64(s.Receives) / n
	if s.SendSegments > 0 {
		r.Segments = float64(s.SendSegments) / n
		r.Retransmits = float64(s.Retransmits) / n
	}
}

// noteSettings records the settings after a point, because QUIC can turn GSO off while it sends. The ledger is that of
// the first loop with one message in flight, with the latest offloads.
func (x *record) noteSettings(ctx context.Context, pair *exchange.Pair, p point) error {
	facts, err := pair.Facts(ctx)
	if err != nil {
		return err
	}

	x.Used.AddRuntime(facts.Runtime)
	if x.HasLedger {
		x.Ledger.Offload = facts.Offload
	} else if p.loop != nil && p.loop.InFlight == 1 {
		x.Ledger = ledgerOf(facts)
		x.Ledger.SnapshotBytes = int(x.arm.Scenario.Exchange.Snapshot)
		x.HasLedger = true
	}
	return nil
}

func ledgerOf(f exchange.Facts) result.TransportLedger {
	l := result.TransportLedger{
		TLS:                   f.TLS,
		Congestion:            f.Congestion,
		Connections:           len(f.Sockets),
		Offload:               f.Offload,
		SendBufferMaxBytes:    f.SendBufferMax,
		ReceiveBufferMaxBytes: f.ReceiveBufferMax,
		InterfaceMTU:          f.InterfaceMTU,
	}

	for i, s := range f.Sockets {
		if i == 0 {
			l.SendBufferBytes = [2]int{s.SendBufferBytes, s.SendBufferBytes}
			l.ReceiveBufferBytes = [2]int{s.ReceiveBufferBytes, s.ReceiveBufferBytes}
		}
		l.SendBufferBytes[0] = min(l.SendBufferBytes[0], s.SendBufferBytes)
		l.SendBufferBytes[1] = max(l.SendBufferBytes[1], s.SendBufferBytes)
		l.ReceiveBufferBytes[0] = min(l.ReceiveBufferBytes[0], s.ReceiveBufferBytes)
		l.ReceiveBufferBytes[1] = max(l.ReceiveBufferBytes[1], s.ReceiveBufferBytes)
		if s.Network == "tcp" {
			l.SegmentBytes = max(l.SegmentBytes, s.SegmentBytes)
			l.Congestion = s.Congestion + " (kernel)"
		}
	}

	return l
}

// overRuns returns the median of the measured values, with its confidence interval.
func overRuns(rows []*result.ExchangeRow, of func(*result.ExchangeRow) float64) result.Median {
	var values []float64
	for _, r := range rows {
		if v := of(r); v >= 0 && !math.IsNaN(v) {
			values = append(values, v)
		}
	}
	return observe.MedianOf(values)
}

// summary summarizes all runs, and returns their findings.
func (x *record) summary() (*result.Exchange, []result.Finding) {
	if len(x.Rows) == 0 {
		return nil, []result.Finding{result.NewFinding(finding.NothingMeasured, 0, nil)}
	}

	by := map[rowKey][]*result.ExchangeRow{}
	out := map[rowKey]int{}
	for i := range x.Rows {
		key := keyOf(&x.Rows[i])
		if x.Rows[i].Disturbed() {
			out[key]++
			continue
		}
		by[key] = append(by[key], &x.Rows[i])
	}

	s := &result.Exchange{Ledger: x.Ledger}
	s.Ledger.Handshakes = int64(x.Handshakes)
	s.Ledger.Resumed = int64(x.Resumed)

	var faults []result.Finding
	for _, p := range pointsOf(x.arm.Scenario.Exchange) {
		switch {
		case p.loop != nil:
			cell, fault := x.cell(p, by)
			cell.Disturbed = out[p.key()]
			s.Cells = append(s.Cells, cell)
			faults = append(faults, fault...)

		case p.beat != nil:
			delay := x.delay(p.beat, by)
			delay.Disturbed = out[p.key()]
			s.Heartbeats = append(s.Heartbeats, delay)
			if lag, bound := delay.SendLagUs.P99, us(time.Duration(x.arm.Scenario.Exchange.HeartbeatMax)); lag != nil &&
				*lag > bound/2 {
				faults = append(faults, result.NewFinding(finding.HeartbeatsLate, 0,
					finding.Values{finding.At: p, "late_ms": *lag / 1000, "bound_ms": bound / 1000}))
			}

		default:
			cost := x.connections(p.connect, by)
			cost.Disturbed = out[p.key()]
			s.Connections = append(s.Connections, cost)
		}
	}

	slices.SortStableFunc(s.Cells, func(a, b result.ExchangeCell) int {
		return cmp.Or(cmp.Compare(a.Mode, b.Mode), cmp.Compare(a.InFlight*modeScale(a.Mode), b.InFlight*modeScale(b.Mode)),
			cmp.Compare(a.SizeBytes, b.SizeBytes))
	})
	return s, append(faults, x.disturbed(out)...)
}

// modeScale returns 0 for streaming mode and 1 otherwise, so that sorting ignores the in-flight window of a stream.
// That window is derived from the message size.
func modeScale(mode string) int {
	if mode == result.ModeStream {
		return 0
	}
	return 1
}

func (x *record) cell(
	p point, by map[rowKey][]*result.ExchangeRow,
) (c result.ExchangeCell, faults []result.Finding) {
	key := rowKey{mode: string(p.loop.Mode), size: p.loop.SizeBytes, inFlight: p.loop.InFlight}
	rows := by[key]
	c = result.ExchangeCell{
		Mode:        key.mode,
		SizeBytes:   key.size,
		InFlight:    key.inFlight,
		Skipped:     p.skipped,
		RoundTripUs: x.pool(key).times,
	}

	if p.skipped != "" {
		return c, nil
	}

	for median, of := range c.OverRuns() {
		*median = overRuns(rows, of)
	}
	for _, r := range rows {
		if r.N < int64(stats.MinSample(0.5)) {
			faults = append(faults,
				result.NewFinding(finding.TooFewRoundTrips, r.Run, finding.Values{finding.At: p, "round_trips": r.N}))
		}
	}
	return c, faults
}

func (x *record) delay(o *exchange.Beat, by map[rowKey][]*result.ExchangeRow) result.LaneDelay {
	key := rowKey{mode: result.ModeHeartbeat, beside: string(o.Background), inFlight: 1}
	rows := by[key]
	all := x.pool(key)
	d := result.LaneDelay{
		Beside:      key.beside,
		RoundTripUs: all.times,
		SendLagUs:   all.lag,
		FromDueUs:   all.fromDue,
	}

	for median, of := range d.OverRuns() {
		*median = overRuns(rows, of)
	}
	for i := range x.Rows { // count lost messages even in rows with host interference
		if keyOf(&x.Rows[i]) == key {
			d.Lost += x.Rows[i].Lost
		}
	}

	if o.Background == exchange.Append || o.Background == exchange.Snapshot {
		d.BoundUs = us(time.Duration(x.arm.Scenario.Exchange.HeartbeatMax))
		if most := d.FromDueUs.Max; most != nil {
			held := *most <= d.BoundUs && d.Lost == 0
			d.Held = &held
		}
	}
	return d
}

func (x *record) connections(o *exchange.Connect, by map[rowKey][]*result.ExchangeRow) result.ConnectCost {
	key := rowKey{mode: result.ModeConnect, beside: result.ConnectFresh}
	if o.Again {
		key.beside = result.ConnectAgain
	}
	cost := result.ConnectCost{How: key.beside, TookUs: x.pool(key).tookUs}
	for median, of := range cost.OverRuns() {
		*median = overRuns(by[key], of)
	}
	return cost
}
