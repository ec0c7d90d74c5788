package relay

import (
	"fmt"
	"maps"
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
	// Jitter is the maximum deviation from Delay, uniformly distributed; at most Delay. The delay varies over time, so
	// that packets keep their order and their mean delay.
	Jitter time.Duration `json:"jitter_ns,omitempty"`
	// Reorder is the fraction of packets, 0 to 1, that take a detour, so that packets close behind them overtake them.
	// Delay remains the mean of all packets.
	Reorder float64 `json:"reorder,omitempty"`
	Channel
}

// DetourShare is the extra delay of a reordered packet, as a share of the delay.
const DetourShare = 0.1

// Channel is the part of a link that loses and queues packets.
type Channel struct {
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

// Parameters for the default of Channel.Queue. Routers typically buffer about one round trip's worth of packets.
const (
	QueueTime  = 100 * time.Millisecond
	QueueLeast = 64 << 10 // bytes
)

// WithDefaults returns a copy with Burst and Queue set.
func (l Link) WithDefaults() Link {
	l.Channel = l.Channel.WithDefaults()
	return l
}

// WithDefaults returns a copy with Burst and Queue set.
func (c Channel) WithDefaults() Channel {
	if c.Burst == 0 {
		c.Burst = 1
	}
	if c.Rate > 0 && c.Queue == 0 {
		c.Queue = int(min(max(c.Rate/int64(time.Second/QueueTime), QueueLeast), QueueMax))
	}
	return c
}

func (l Link) validate(errs *valid.Errors, name string) {
	errs.Check(l.Delay >= 0 && l.Delay <= DelayMax, "%sDelay: %v, want 0 to %v", name, l.Delay, DelayMax)
	errs.Check(l.Jitter >= 0 && l.Jitter <= max(0, l.Delay), "%sJitter: %v, want 0 to Delay, which is %v",
		name, l.Jitter, l.Delay)
	errs.Check(l.Reorder >= 0 && l.Reorder <= 1, "%sReorder: %v, want 0 to 1", name, l.Reorder)
	l.Channel.validate(errs, name)
}

func (c Channel) validate(errs *valid.Errors, name string) {
	errs.Check(c.Loss >= 0 && c.Loss <= 1, "%sLoss: %v, want 0 to 1", name, c.Loss)
	errs.Check(c.Burst == 0 || (c.Burst >= 1 && c.Burst <= BurstMax), "%sBurst: %v, want 1 to %d packets, or 0 for 1",
		name, c.Burst, BurstMax)
	errs.Check(c.Rate == 0 || c.Rate >= RateMin, "%sRate: %d, want at least %d bytes per second, or 0 for no limit",
		name, c.Rate, RateMin)
	errs.Check(c.Queue >= 0 && c.Queue <= QueueMax, "%sQueue: %d, want 0 to %d bytes", name, c.Queue, QueueMax)
}

// Pair overrides the link from one host to another.
type Pair struct {
	From int `json:"from,omitempty"` // 0 matches any host
	To   int `json:"to,omitempty"`   // 0 matches any host
	Link
}

// Line is a channel that the packets from one group of hosts to another share, after the channel of their own link.
// Links with the same jitter also vary their delay together on a line.
type Line struct {
	From []int `json:"from"`
	To   []int `json:"to"`
	Channel
}

// Plan configures the links of an emulated network.
type Plan struct {
	// All applies to any two hosts that no entry of Pairs matches.
	All Link `json:"all"`
	// Pairs override All. If several match the same two hosts, the last one wins.
	Pairs []Pair `json:"pairs,omitempty"`
	// Lines are the shared parts of the links. If several connect the same two hosts, the first one wins.
	Lines []Line `json:"lines,omitempty"`
	// HostRates limits the bytes per second that a host sends, and those that it receives, as [Channel.Rate] does.
	HostRates map[int]int64 `json:"host_rates,omitempty"`
	// Seed seeds the random decisions. With the same seed, a channel loses its nth packet in every run or in none.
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

// Shared returns the channel of the line from one host to another. It is zero if they have none.
func (p Plan) Shared(from, to int) Channel {
	if i := p.lineBetween(from, to); i >= 0 {
		return p.Lines[i].Channel
	}
	return Channel{}
}

// lineBetween returns the index of the line from one host to another, or -1.
func (p Plan) lineBetween(from, to int) int {
	connects := func(l Line) bool { return slices.Contains(l.From, from) && slices.Contains(l.To, to) }
	return slices.IndexFunc(p.Lines, connects)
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

	errs.Check(len(p.Lines) <= PairsMax, "Lines: %d, want at most %d", len(p.Lines), PairsMax)
	for i, line := range p.Lines {
		name := fmt.Sprintf("Lines[%d].", i)
		for _, host := range slices.Concat(line.From, line.To) {
			errs.Between(name+"From or To", host, 1, HostMax)
		}
		line.validate(&errs, name)
	}

	for _, host := range slices.Sorted(maps.Keys(p.HostRates)) {
		errs.Between("HostRates: host", host, 1, HostMax)
		Channel{Rate: p.HostRates[host]}.validate(&errs, fmt.Sprintf("HostRates[%d].", host))
	}
	return errs.Err()
}
