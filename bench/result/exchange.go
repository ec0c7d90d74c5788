package result

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// ExchangeFile holds the rows of a transport benchmark, which runs without Raft. Other results do not have this file.
const ExchangeFile = "exchange.csv"

// The modes of a transport measurement.
const (
	ModeEcho      = "echo"      // each message is echoed
	ModeStream    = "stream"    // messages flow one way, with small replies
	ModeHeartbeat = "heartbeat" // heartbeats with concurrent background traffic
	ModeConnect   = "connect"   // new connections
)

// The kinds of background traffic during a heartbeat measurement, and the kinds of connection setup. A lane is a
// separate connection or stream for one class of messages.
const (
	BesideIdle     = "idle"
	BesideAppend   = "append"   // the append lane is saturated
	BesideSnapshot = "snapshot" // snapshots are sent on the snapshot lane
	BesideOneLane  = "one-lane" // the control case: heartbeats share the saturated append lane
	ConnectFresh   = "fresh"    // a new transport connects, as after a restart
	ConnectAgain   = "again"    // a previously connected transport reconnects
)

// ExchangeRow is a row of exchange.csv: one measurement of one transport in one run. Resource usage is per round trip
// or per connection. A value is -1 if it was not measured or its sample is too small.
type ExchangeRow struct {
	Arm         string  `csv:"arm"`
	Run         int     `csv:"run"`
	Mode        string  `csv:"mode"`
	Beside      string  `csv:"beside"` // background traffic or kind of connection setup
	SizeBytes   int     `csv:"size_bytes"`
	InFlight    int     `csv:"in_flight"`
	N           int64   `csv:"n"`        // timed round trips
	Messages    int64   `csv:"messages"` // divisor of the per-message costs
	Lost        int64   `csv:"lost"`
	PerS        float64 `csv:"per_s"`       // messages per second, one way
	BytesPerS   float64 `csv:"bytes_per_s"` // one way; in heartbeat mode, the background traffic
	P50Us       float64 `csv:"p50_us"`
	P90Us       float64 `csv:"p90_us"`
	P99Us       float64 `csv:"p99_us"`
	P999Us      float64 `csv:"p999_us"`
	MaxUs       float64 `csv:"max_us"`
	LagP99Us    float64 `csv:"lag_p99_us"`  // the p99 send lag of heartbeats
	SnapshotUs  float64 `csv:"snapshot_us"` // the median transfer time of a snapshot
	CPUUs       float64 `csv:"cpu_us"`      // CPU time of both processes
	SoftirqUs   float64 `csv:"softirq_us"`  // host-wide softirq time
	Allocs      float64 `csv:"allocs"`
	AllocBytes  float64 `csv:"alloc_bytes"`
	SocketBytes float64 `csv:"socket_bytes"` // socket bytes written by both endpoints
	Segments    float64 `csv:"segments"`     // TCP segments or UDP datagrams sent
	SendCalls   float64 `csv:"send_calls"`   // send system calls of both endpoints
	ReadCalls   float64 `csv:"read_calls"`
	Retransmits float64 `csv:"retransmits"`
	// LoopbackBytes and LoopbackPackets are the host-wide loopback interface counters, including headers.
	LoopbackBytes   float64 `csv:"loopback_bytes"`
	LoopbackPackets float64 `csv:"loopback_packets"`
	// Foreign is the fraction of CPU time used by other processes and interrupts, of at most 16 CPUs; see Disturbed.
	Foreign float64 `csv:"foreign"`
}

// ExchangeForeignMax is the maximum fraction of CPU time that other processes may use while a row is measured.
const ExchangeForeignMax = 0.20

// Disturbed reports whether the medians of the summary omit the row, because other processes used too much CPU time.
func (r *ExchangeRow) Disturbed() bool { return r.Foreign > ExchangeForeignMax }

// Exchange holds the measurements of a transport without Raft.
type Exchange struct {
	Cells       []ExchangeCell  `json:"cells"`
	Heartbeats  []LaneDelay     `json:"heartbeats"`
	Connections []ConnectCost   `json:"connections"`
	Ledger      TransportLedger `json:"ledger"`
}

// Median is a median over runs, with its 95% confidence interval from order statistics.
type Median struct {
	N      int      `json:"n"`      // the number of runs
	Median *float64 `json:"median"` // null if there are no values
	Low    *float64 `json:"low"`    // null with fewer than six runs
	High   *float64 `json:"high"`
}

// ExchangeCell summarizes one mode, message size and number of messages in flight over all runs.
type ExchangeCell struct {
	Mode      string `json:"mode"` // echo, stream
	SizeBytes int    `json:"size_bytes"`
	InFlight  int    `json:"in_flight"`
	// Skipped is the reason why the cell was not measured. If it is set, the measurement fields are empty.
	Skipped string `json:"skipped,omitempty"`
	// Disturbed counts the runs that were excluded because other processes used too much CPU time.
	Disturbed int `json:"disturbed,omitempty"`
	// RoundTripUs combines the samples of all runs. The following fields are medians of per-run values.
	RoundTripUs         Quantiles `json:"round_trip_us"`
	P50Us               Median    `json:"p50_us"`
	P99Us               Median    `json:"p99_us"`
	PerS                Median    `json:"per_s"`
	BytesPerS           Median    `json:"bytes_per_s"`
	CPUUsPerMessage     Median    `json:"cpu_us_per_message"`
	AllocsPerMessage    Median    `json:"allocs_per_message"`
	BytesPerMessage     Median    `json:"socket_bytes_per_message"`
	SegmentsPerMessage  Median    `json:"segments_per_message"`
	CallsPerMessage     Median    `json:"calls_per_message"`
	LoopbackPerMessage  Median    `json:"loopback_bytes_per_message"`
	SoftirqUsPerMessage Median    `json:"softirq_us_per_message"`
}

// OverRuns maps each Median field to a function that extracts its per-run value from a row. A negative value means that
// the row has no measurement.
func (c *ExchangeCell) OverRuns() map[*Median]func(*ExchangeRow) float64 {
	return map[*Median]func(*ExchangeRow) float64{
		&c.P50Us:              func(r *ExchangeRow) float64 { return r.P50Us },
		&c.P99Us:              func(r *ExchangeRow) float64 { return r.P99Us },
		&c.PerS:               func(r *ExchangeRow) float64 { return r.PerS },
		&c.BytesPerS:          func(r *ExchangeRow) float64 { return r.BytesPerS },
		&c.CPUUsPerMessage:    func(r *ExchangeRow) float64 { return r.CPUUs },
		&c.AllocsPerMessage:   func(r *ExchangeRow) float64 { return r.Allocs },
		&c.BytesPerMessage:    func(r *ExchangeRow) float64 { return r.SocketBytes },
		&c.SegmentsPerMessage: func(r *ExchangeRow) float64 { return r.Segments },
		&c.CallsPerMessage: func(r *ExchangeRow) float64 {
			if r.SendCalls < 0 || r.ReadCalls < 0 {
				return -1
			}
			return r.SendCalls + r.ReadCalls
		},
		&c.LoopbackPerMessage:  func(r *ExchangeRow) float64 { return r.LoopbackBytes },
		&c.SoftirqUsPerMessage: func(r *ExchangeRow) float64 { return r.SoftirqUs },
	}
}

// LaneDelay summarizes the heartbeat latency under background traffic, over all runs.
type LaneDelay struct {
	Beside          string    `json:"beside"`
	RoundTripUs     Quantiles `json:"round_trip_us"`
	SendLagUs       Quantiles `json:"send_lag_us"`
	FromDueUs       Quantiles `json:"from_due_us"` // the round trip plus the send lag
	Disturbed       int       `json:"disturbed,omitempty"`
	P99Us           Median    `json:"p99_us"` // the median of the runs' p99
	Lost            int64     `json:"lost"`
	BesideBytesPerS Median    `json:"beside_bytes_per_s"`
	SnapshotUs      Median    `json:"snapshot_us"` // transfer time of one snapshot
	BoundUs         float64   `json:"bound_us"`    // the limit for FromDueUs; 0 for no limit
	// Held reports whether all heartbeats met the limit and none was lost. It is null without a limit.
	Held *bool `json:"held"`
}

// OverRuns maps each Median field to a function that extracts its per-run value from a row. A negative value means that
// the row has no measurement.
func (d *LaneDelay) OverRuns() map[*Median]func(*ExchangeRow) float64 {
	return map[*Median]func(*ExchangeRow) float64{
		&d.P99Us:           func(r *ExchangeRow) float64 { return r.P99Us },
		&d.BesideBytesPerS: func(r *ExchangeRow) float64 { return r.BytesPerS },
		&d.SnapshotUs:      func(r *ExchangeRow) float64 { return r.SnapshotUs },
	}
}

// ConnectCost is the cost of connecting to a peer, including the handshakes of the control and append lanes, over all
// runs.
type ConnectCost struct {
	How string `json:"how"` // fresh, again
	// Disturbed counts the runs that were excluded because other processes used too much CPU time.
	Disturbed     int       `json:"disturbed,omitempty"`
	TookUs        Quantiles `json:"took_us"`
	CPUUs         Median    `json:"cpu_us"`
	SocketBytes   Median    `json:"socket_bytes"`   // sent and received by the connecting node
	LoopbackBytes Median    `json:"loopback_bytes"` // counted at the loopback interface
}

// OverRuns maps each Median field to a function that extracts its per-run value from a row. A negative value means that
// the row has no measurement.
func (c *ConnectCost) OverRuns() map[*Median]func(*ExchangeRow) float64 {
	return map[*Median]func(*ExchangeRow) float64{
		&c.CPUUs:         func(r *ExchangeRow) float64 { return r.CPUUs },
		&c.SocketBytes:   func(r *ExchangeRow) float64 { return r.SocketBytes },
		&c.LoopbackBytes: func(r *ExchangeRow) float64 { return r.LoopbackBytes },
	}
}

// TransportLedger records the settings that matter when comparing transports, as read from the sender's sockets in the
// first run. A setting that the system does not report is empty or 0.
type TransportLedger struct {
	// TLS is the version and cipher suite, or empty for plaintext.
	TLS string `json:"tls"`
	// Congestion is the congestion control algorithm and its implementation.
	Congestion  string `json:"congestion"`
	Connections int    `json:"connections"` // TCP connections or UDP sockets
	// SendBufferBytes and ReceiveBufferBytes are the minimum and maximum buffer sizes of the sockets.
	SendBufferBytes    [2]int `json:"send_buffer_bytes"`
	ReceiveBufferBytes [2]int `json:"receive_buffer_bytes"`
	// SendBufferMaxBytes and ReceiveBufferMaxBytes are the kernel's limits for requested sizes.
	SendBufferMaxBytes    int    `json:"send_buffer_max_bytes"`
	ReceiveBufferMaxBytes int    `json:"receive_buffer_max_bytes"`
	SegmentBytes          int    `json:"segment_bytes"`      // the maximum TCP segment or QUIC datagram
	InterfaceMTU          int    `json:"interface_mtu"`      // MTU of the loopback interface
	Offload               string `json:"offload"`            // the state of GSO and GRO
	Handshakes            int64  `json:"handshakes"`         // TLS handshakes during reconnections
	Resumed               int64  `json:"handshakes_resumed"` // handshakes that resumed a session
	SnapshotBytes         int    `json:"snapshot_bytes"`
}

// WirePerCommit is the traffic between all nodes per committed entry in the steady phases, including heartbeats. Bytes
// and segments are counted at the sender.
type WirePerCommit struct {
	Commits  int64   `json:"commits"`
	Messages float64 `json:"messages"`
	Bytes    float64 `json:"bytes"` // excluding TCP, UDP and lower-layer headers
	// Segments counts TCP segments or UDP datagrams. It is null if they are not counted.
	Segments *float64 `json:"segments"`
	Calls    float64  `json:"calls"` // send and receive system calls
	// FEC holds the totals of forward error correction. It is absent if no node used it.
	FEC *FEC `json:"fec,omitempty"`
}

// FEC is the work of QUIC's forward error correction in the steady phases, summed over all nodes.
type FEC struct {
	SourcePackets int64 `json:"source_packets"` // protected packets sent
	RepairPackets int64 `json:"repair_packets"` // redundant packets sent
	OverheadBytes int64 `json:"overhead_bytes"` // headers and repair packets sent
	Repaired      int64 `json:"repaired"`       // lost packets that were reconstructed
	Unrepaired    int64 `json:"unrepaired"`     // lost packets that were left to QUIC
	Congested     int64 `json:"congested"`      // unrepaired packets that were left to QUIC because the path was congested
}

// WriteExchange writes exchange.csv. Call it before WriteSummary.
func (w *Writer) WriteExchange(rows []ExchangeRow) error {
	w.exchange = slices.Clone(rows)
	return writeCSV(w, ExchangeFile, rows)
}

// readExchange reads exchange.csv, if the summary has transport measurements.
func (r *Result) readExchange() (err error) {
	if !slices.ContainsFunc(r.Summary.Arms, func(a Arm) bool { return a.Exchange != nil }) {
		return nil
	}
	if r.Exchange, err = readCSV[ExchangeRow](r, ExchangeFile); err != nil {
		return err
	}
	for i, row := range r.Exchange {
		if !r.arms[row.Arm] {
			return unknownArm(ExchangeFile, i+2, row.Arm)
		}
	}
	return nil
}

func (x *Exchange) validate(at string) []error {
	if x == nil {
		return nil
	}
	var faults []error
	for i, c := range x.Cells {
		faults = append(faults, c.RoundTripUs.validate(fmt.Sprintf("%s.cells[%d].round_trip_us", at, i)))
	}
	for i, h := range x.Heartbeats {
		faults = append(faults, h.RoundTripUs.validate(fmt.Sprintf("%s.heartbeats[%d].round_trip_us", at, i)))
	}
	for i, c := range x.Connections {
		faults = append(faults, c.TookUs.validate(fmt.Sprintf("%s.connections[%d].took_us", at, i)))
	}
	return faults
}

// exchange adds an arm's network traffic and transport measurements to summary.csv.
func (t *summaryTable) exchange(arm Arm) {
	if w := arm.Wire; w != nil {
		t.number(arm.Name, "wire", "", "messages_per_commit", "1", w.Messages)
		t.number(arm.Name, "wire", "", "bytes_per_commit", "B", w.Bytes)
		if w.Segments != nil {
			t.number(arm.Name, "wire", "", "segments_per_commit", "1", *w.Segments)
		}
		t.number(arm.Name, "wire", "", "calls_per_commit", "1", w.Calls)
		if f := w.FEC; f != nil {
			t.number(arm.Name, "wire", "", "fec_overhead_bytes", "B", float64(f.OverheadBytes))
			t.number(arm.Name, "wire", "", "fec_repaired", "1", float64(f.Repaired))
			t.number(arm.Name, "wire", "", "fec_unrepaired", "1", float64(f.Unrepaired))
		}
	}

	if arm.Exchange == nil {
		return
	}

	for _, c := range arm.Exchange.Cells {
		if c.Skipped != "" {
			continue
		}
		subject := fmt.Sprintf("%s/size=%dB/in_flight=%d", c.Mode, c.SizeBytes, c.InFlight)
		t.quantiles(arm.Name, "exchange", subject, "round_trip", "us", c.RoundTripUs)
		t.median(arm.Name, "exchange", subject, "round_trip_p50", "us", c.P50Us)
		t.median(arm.Name, "exchange", subject, "rate", "1/s", c.PerS)
		t.median(arm.Name, "exchange", subject, "throughput", "B/s", c.BytesPerS)
		t.median(arm.Name, "exchange", subject, "cpu_per_message", "us", c.CPUUsPerMessage)
		t.median(arm.Name, "exchange", subject, "allocs_per_message", "1", c.AllocsPerMessage)
		t.median(arm.Name, "exchange", subject, "socket_bytes_per_message", "B", c.BytesPerMessage)
		t.median(arm.Name, "exchange", subject, "segments_per_message", "1", c.SegmentsPerMessage)
		t.median(arm.Name, "exchange", subject, "calls_per_message", "1", c.CallsPerMessage)
	}

	for _, h := range arm.Exchange.Heartbeats {
		t.quantiles(arm.Name, "exchange", "heartbeat/beside="+h.Beside, "round_trip", "us", h.RoundTripUs)
	}
	for _, c := range arm.Exchange.Connections {
		t.quantiles(arm.Name, "exchange", "connect/"+c.How, "took", "us", c.TookUs)
		t.median(arm.Name, "exchange", "connect/"+c.How, "cpu", "us", c.CPUUs)
		t.median(arm.Name, "exchange", "connect/"+c.How, "socket_bytes", "B", c.SocketBytes)
	}
}

// exchange writes one line per measurement and run, so that benchstat treats each run as one sample. It skips rows for
// which Disturbed is true.
func (b *benchWriter) exchange(rows []ExchangeRow) {
	for i := range rows {
		r := &rows[i]
		if r.Disturbed() {
			continue
		}
		name := benchName(r.Mode) + subNames(r.Arm)
		switch r.Mode {
		case ModeEcho, ModeStream:
			name += "/size=" + strconv.Itoa(r.SizeBytes) + "/inflight=" + strconv.Itoa(r.InFlight)
		default:
			name += "/beside=" + r.Beside
		}
		b.record(name, r.N, metric.Exchange, r)
	}
}
