package wire

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// Bounds of a plan.
const (
	HostMax  = 250              // the greatest number of a host; the least is 1
	DelayMax = 10 * time.Second // one way
	BurstMax = 1000             // packets lost in a row, at the mean
	RateMin  = 1000             // bytes a second
	QueueMax = 64 << 20         // bytes
	PairsMax = HostMax * HostMax
)

// Link is what happens to packets one way, from one host to another. The zero value passes all at once.
type Link struct {
	// Delay is how long a packet takes, at most DelayMax.
	Delay time.Duration `json:"delay_ns,omitempty"`
	// Jitter is up to how much more or less than Delay it may be, evenly distributed; at most Delay. It does not change
	// the order: a packet waits for the one before it. So packets in quick succession take longer than Delay at the mean.
	Jitter time.Duration `json:"jitter_ns,omitempty"`
	// Reorder is the share of packets, 0 to 1, that skip Delay and so overtake those that wait for its end.
	Reorder float64 `json:"reorder,omitempty"`
	// Loss is the share of packets that are lost, 0 to 1.
	Loss float64 `json:"loss,omitempty"`
	// Burst is how many packets are lost in a row at the mean, up to BurstMax. With 1, which is the default, each packet
	// is lost or not whatever became of the one before it; that alone makes 1/(1-Loss) in a row, the least there is.
	Burst float64 `json:"burst,omitempty"`
	// Rate is in bytes a second, from RateMin, and counts IP packets with their headers. 0 is no limit.
	Rate int64 `json:"rate,omitempty"`
	// Queue is how many bytes may wait for Rate, up to QueueMax: a packet that finds more ahead of it is lost. The default
	// is what Rate carries in QueueTime, and at least QueueLeast.
	Queue int `json:"queue,omitempty"`
}

// The default of Link.Queue: routers are built to hold about one round trip's worth of packets.
const (
	QueueTime  = 100 * time.Millisecond
	QueueLeast = 64 << 10 // bytes
)

// WithDefaults returns a copy with Burst and Queue set.
func (l Link) WithDefaults() Link {
	if l.Burst == 0 {
		l.Burst = 1
	}
	if l.Rate > 0 && l.Queue == 0 {
		l.Queue = int(min(max(l.Rate/int64(time.Second/QueueTime), QueueLeast), QueueMax))
	}
	return l
}

func (l Link) validate(f *valid.Faults, name string) {
	f.Check(l.Delay >= 0 && l.Delay <= DelayMax, "%sDelay: %v, want 0 to %v", name, l.Delay, DelayMax)
	f.Check(l.Jitter >= 0 && l.Jitter <= max(0, l.Delay), "%sJitter: %v, want 0 to Delay, which is %v",
		name, l.Jitter, l.Delay)
	f.Check(l.Reorder >= 0 && l.Reorder <= 1, "%sReorder: %v, want 0 to 1", name, l.Reorder)
	f.Check(l.Loss >= 0 && l.Loss <= 1, "%sLoss: %v, want 0 to 1", name, l.Loss)
	f.Check(l.Burst == 0 || l.Burst >= 1 && l.Burst <= BurstMax, "%sBurst: %v, want 1 to %d packets, or 0 for 1",
		name, l.Burst, BurstMax)
	f.Check(l.Rate == 0 || l.Rate >= RateMin, "%sRate: %d, want at least %d bytes per second, or 0 for no limit",
		name, l.Rate, RateMin)
	f.Check(l.Queue >= 0 && l.Queue <= QueueMax, "%sQueue: %d, want 0 to %d bytes", name, l.Queue, QueueMax)
}

// Pair is a link of its own.
type Pair struct {
	From int `json:"from,omitempty"` // 0 is each host
	To   int `json:"to,omitempty"`   // 0 is each host
	Link
}

// Plan is the links of a lab.
type Plan struct {
	// All is the link from each host to each other one that no pair speaks of.
	All Link `json:"all"`
	// Pairs have links of their own. Where several speak of the same two hosts, the last one counts.
	Pairs []Pair `json:"pairs,omitempty"`
	// Seed is what chance is drawn from. What it does to the nth packet from one host to another is the same in each run
	// with the same seed, whatever the other hosts do.
	Seed uint64 `json:"seed,omitempty"`
}

// Between returns the link from one host to another, with its defaults.
func (p Plan) Between(from, to int) Link {
	for i := len(p.Pairs) - 1; i >= 0; i-- {
		if pair := p.Pairs[i]; (pair.From == 0 || pair.From == from) && (pair.To == 0 || pair.To == to) {
			return pair.WithDefaults()
		}
	}
	return p.All.WithDefaults()
}

// Validate returns all faults, a line each: field, value and bound.
func (p Plan) Validate() error {
	var f valid.Faults
	p.All.validate(&f, "All.")
	f.Check(len(p.Pairs) <= PairsMax, "Pairs: %d, want at most %d", len(p.Pairs), PairsMax)
	for i, pair := range p.Pairs {
		name := fmt.Sprintf("Pairs[%d].", i)
		f.Between(name+"From", pair.From, 0, HostMax)
		f.Between(name+"To", pair.To, 0, HostMax)
		f.Check(pair.From == 0 || pair.From != pair.To, "%sTo: %d, must differ from From", name, pair.To)
		pair.validate(&f, name)
	}
	return f.Err()
}
