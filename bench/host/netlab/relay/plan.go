package relay

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// Limits on the values in a Plan.
const (
	HostMax  = 250              // maximum host number; the minimum is 1
	DelayMax = 10 * time.Second // one way
	BurstMax = 1000             // mean number of consecutive losses
	RateMin  = 1000             // bytes per second
	QueueMax = 64 << 20         // bytes
	PairsMax = HostMax * HostMax
)

// Link configures one direction between two hosts. The zero value delivers every packet immediately.
type Link struct {
	// Delay is the one-way delay, at most DelayMax.
	Delay time.Duration `json:"delay_ns,omitempty"`
	// Jitter is the maximum deviation from Delay, uniformly distributed; at most Delay. It does not reorder packets: each
	// waits for the previous one. The mean delay of closely spaced packets therefore exceeds Delay.
	Jitter time.Duration `json:"jitter_ns,omitempty"`
	// Reorder is the fraction of packets, 0 to 1, that skip Delay and so overtake the delayed ones.
	Reorder float64 `json:"reorder,omitempty"`
	// Loss is the fraction of packets that are dropped, 0 to 1.
	Loss float64 `json:"loss,omitempty"`
	// Burst is the mean number of consecutive losses, up to BurstMax. The default of 1 makes losses independent, which
	// gives the minimum possible mean of 1/(1-Loss).
	Burst float64 `json:"burst,omitempty"`
	// Rate is the bandwidth in bytes per second, including IP headers; at least RateMin. 0 means no limit.
	Rate int64 `json:"rate,omitempty"`
	// Queue is the size of the rate limiter's queue in bytes, up to QueueMax. A packet is dropped if more bytes are ahead
	// of it. The default is Rate times QueueTime, and at least QueueLeast.
	Queue int `json:"queue,omitempty"`
}

// Parameters for the default of Link.Queue. Routers typically buffer about one round trip's worth of packets.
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

func (l Link) validate(errs *valid.Errors, name string) {
	errs.Check(l.Delay >= 0 && l.Delay <= DelayMax, "%sDelay: %v, want 0 to %v", name, l.Delay, DelayMax)
	errs.Check(l.Jitter >= 0 && l.Jitter <= max(0, l.Delay), "%sJitter: %v, want 0 to Delay, which is %v",
		name, l.Jitter, l.Delay)
	errs.Check(l.Reorder >= 0 && l.Reorder <= 1, "%sReorder: %v, want 0 to 1", name, l.Reorder)
	errs.Check(l.Loss >= 0 && l.Loss <= 1, "%sLoss: %v, want 0 to 1", name, l.Loss)
	errs.Check(l.Burst == 0 || (l.Burst >= 1 && l.Burst <= BurstMax), "%sBurst: %v, want 1 to %d packets, or 0 for 1",
		name, l.Burst, BurstMax)
	errs.Check(l.Rate == 0 || l.Rate >= RateMin, "%sRate: %d, want at least %d bytes per second, or 0 for no limit",
		name, l.Rate, RateMin)
	errs.Check(l.Queue >= 0 && l.Queue <= QueueMax, "%sQueue: %d, want 0 to %d bytes", name, l.Queue, QueueMax)
}

// Pair overrides the link from one host to another.
type Pair struct {
	From int `json:"from,omitempty"` // 0 matches any host
	To   int `json:"to,omitempty"`   // 0 matches any host
	Link
}

// Plan configures the links of an emulated network.
type Plan struct {
	// All applies to any two hosts that no entry of Pairs matches.
	All Link `json:"all"`
	// Pairs override All. If several match the same two hosts, the last one wins.
	Pairs []Pair `json:"pairs,omitempty"`
	// Seed seeds the random decisions. With the same seed, the nth packet from one host to another gets the same decisions
	// in every run, regardless of other hosts' traffic.
	Seed uint64 `json:"seed,omitempty"`
}

// Between returns the link from one host to another, with its defaults.
func (p Plan) Between(from, to int) Link {
	for _, pair := range slices.Backward(p.Pairs) {
		if (pair.From == 0 || pair.From == from) && (pair.To == 0 || pair.To == to) {
			return pair.WithDefaults()
		}
	}
	return p.All.WithDefaults()
}

// Validate returns all validation errors, one per line, each with the field, the value and the bound.
func (p Plan) Validate() error {
	var errs valid.Errors
	p.All.validate(&errs, "All.")
	errs.Check(len(p.Pairs) <= PairsMax, "Pairs: %d, want at most %d", len(p.Pairs), PairsMax)
	for i, pair := range p.Pairs {
		name := fmt.Sprintf("Pairs[%d].", i)
		errs.Between(name+"From", pair.From, 0, HostMax)
		errs.Between(name+"To", pair.To, 0, HostMax)
		errs.Check(pair.From == 0 || pair.From != pair.To, "%sTo: %d, must differ from From", name, pair.To)
		pair.validate(&errs, name)
	}
	return errs.Err()
}
