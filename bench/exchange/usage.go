package exchange

import (
	"runtime"
	"runtime/metrics"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/transport"
)

// usage is an endpoint's resource usage since it started.
type usage struct {
	CPU        time.Duration            `json:"cpu_ns"` // user and system time
	Allocs     uint64                   `json:"allocs"`
	AllocBytes uint64                   `json:"alloc_bytes"`
	Socket     *transport.SocketMetrics `json:"socket,omitempty"` // nil if the transport has no counters
	Dropped    int64                    `json:"dropped"`
}

func (e *end) usage() *usage {
	u := &usage{CPU: hostinfo.ProcessCPU(), Dropped: e.dropped.Load()}
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:objects"}, {Name: "/gc/heap/allocs:bytes"}}
	runtime.ReadMemStats(new(runtime.MemStats)) // flushes the per-processor counts, which metrics.Read would omit
	metrics.Read(samples)
	if samples[0].Value.Kind() == metrics.KindUint64 && samples[1].Value.Kind() == metrics.KindUint64 {
		u.Allocs, u.AllocBytes = samples[0].Value.Uint64(), samples[1].Value.Uint64()
	}
	u.Socket = socketOf(e.transport.Metrics())
	return u
}

// socketOf returns the transport's socket counters, or nil if all are zero. Sending a message always makes system
// calls, so zero means that the transport does not count them.
func socketOf(m transport.Metrics) *transport.SocketMetrics {
	if m.Socket == (transport.SocketMetrics{}) {
		return nil
	}
	return &m.Socket
}

// since returns the difference between two readings.
func (u *usage) since(before *usage) usage {
	d := usage{
		CPU:        u.CPU - before.CPU,
		Allocs:     u.Allocs - before.Allocs,
		AllocBytes: u.AllocBytes - before.AllocBytes,
		Dropped:    u.Dropped - before.Dropped,
	}
	if u.Socket != nil {
		d.Socket = u.Socket
		if before.Socket != nil {
			s := minus(*u.Socket, *before.Socket)
			d.Socket = &s
		}
	}
	return d
}

func minus(a, b transport.SocketMetrics) transport.SocketMetrics {
	return transport.SocketMetrics{
		Sends:           a.Sends - b.Sends,
		Receives:        a.Receives - b.Receives,
		SendSegments:    a.SendSegments - b.SendSegments,
		ReceiveSegments: a.ReceiveSegments - b.ReceiveSegments,
		SendBytes:       a.SendBytes - b.SendBytes,
		ReceiveBytes:    a.ReceiveBytes - b.ReceiveBytes,
		Retransmits:     a.Retransmits - b.Retransmits,
	}
}

func plus(a, b transport.SocketMetrics) transport.SocketMetrics {
	return transport.SocketMetrics{
		Sends:           a.Sends + b.Sends,
		Receives:        a.Receives + b.Receives,
		SendSegments:    a.SendSegments + b.SendSegments,
		ReceiveSegments: a.ReceiveSegments + b.ReceiveSegments,
		SendBytes:       a.SendBytes + b.SendBytes,
		ReceiveBytes:    a.ReceiveBytes + b.ReceiveBytes,
		Retransmits:     a.Retransmits + b.Retransmits,
	}
}
