package loadgen

import (
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Totals holds the outcomes and the latency distributions of one window as plain data, so that the windows of several
// runs can be stored and pooled.
type Totals struct {
	Offered, OK, Failed, Unknown, Shed, Held int64
	Connections                              connpool.Usage
	Read, Write, Service, SendLag            stats.Buckets
}

// Totals returns what h has recorded.
func (h *Histograms) Totals() Totals {
	h.mu.Lock()
	defer h.mu.Unlock()

	return Totals{
		Offered:     h.stats.Offered,
		OK:          h.stats.OK,
		Failed:      h.stats.Failed,
		Unknown:     h.stats.Unknown,
		Shed:        h.stats.Shed,
		Held:        h.stats.Held,
		Connections: h.stats.Connections,
		Read:        stats.BucketsOf(h.read),
		Write:       stats.BucketsOf(h.write),
		Service:     stats.BucketsOf(h.service),
		SendLag:     stats.BucketsOf(h.lag),
	}
}

// AddTotals adds the operations of another window. It changes only the statistics that [Totals] holds.
func (h *Histograms) AddTotals(t *Totals) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.stats.Offered += t.Offered
	h.stats.OK += t.OK
	h.stats.Failed += t.Failed
	h.stats.Unknown += t.Unknown
	h.stats.Shed += t.Shed
	h.stats.Held += t.Held
	h.stats.Connections.Add(t.Connections)

	t.Read.AddTo(h.read)
	t.Read.AddTo(h.response)
	t.Write.AddTo(h.write)
	t.Write.AddTo(h.response)
	t.Service.AddTo(h.service)
	t.SendLag.AddTo(h.lag)
}
