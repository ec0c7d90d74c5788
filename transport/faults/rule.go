package faults

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
)

// Direction selects the traffic that a rule matches, from this node's point of view.
type Direction string

// Directions.
const (
	Out  Direction = "out"
	In   Direction = "in"
	Both Direction = "both"
)

// Directions returns all directions.
func Directions() []Direction { return []Direction{Out, In, Both} }

// Action is the effect of a rule. See the package comment.
type Action string

// Actions.
const (
	Cut       Action = "cut"
	Delay     Action = "delay"
	Drop      Action = "drop"
	Bandwidth Action = "bandwidth"
)

// Actions returns all actions.
func Actions() []Action { return []Action{Cut, Delay, Drop, Bandwidth} }

// Lanes returns the lane names. They are duplicated here because package transport imports this package.
func Lanes() []string { return []string{"control", "append", "snapshot"} }

// Level determines whether rules apply to connections or to datagrams.
type Level string

// Levels.
const (
	ConnectionLevel Level = "connection"
	DatagramLevel   Level = "datagram"
)

// Limits and defaults for rules.
const (
	RulesMax     = 64
	NameBytesMax = 64
	DelayMax     = time.Minute
	BandwidthMin = 1 << 10
	BandwidthMax = 1 << 40
	FlapLeast    = time.Millisecond
	// RetransmitDefault is Linux's minimum retransmission timeout.
	RetransmitDefault = 200 * time.Millisecond
)

// Duration is a time.Duration that is encoded as text in JSON and YAML, such as "20ms".
type Duration time.Duration

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(time.Duration(d).String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(text []byte) error {
	v, err := time.ParseDuration(string(text))
	if err != nil {
		return fmt.Errorf("%q is not a duration (example: 20ms)", text)
	}
	*d = Duration(v)
	return nil
}

// Rule selects packets and the fault to apply to them.
type Rule struct {
	// Name identifies the rule for Clear. It is optional and need not be unique.
	Name string `json:"name,omitempty" yaml:"name,omitempty"`
	// Peer is the node at the other end. Default 0: all peers.
	Peer raft.NodeID `json:"peer,omitempty" yaml:"peer,omitempty"`
	// Direction is out, in or both. Required.
	Direction Direction `json:"direction" yaml:"direction" choice:"out,in,both"`
	// Lane is control, append or snapshot. It is valid only at connection level. Default: all lanes.
	Lane string `json:"lane,omitempty" yaml:"lane,omitempty" choice:"control,append,snapshot"`
	// Action is the fault to inject. Required.
	Action Action `json:"action" yaml:"action" choice:"cut,delay,drop,bandwidth"`
	// Delay is the added latency, at most DelayMax. Required for action Delay, and invalid otherwise.
	Delay Duration `json:"delay,omitzero" yaml:"delay,omitempty"`
	// Jitter is the maximum deviation from Delay, uniformly distributed and at most Delay. Default 0.
	Jitter Duration `json:"jitter,omitzero" yaml:"jitter,omitempty"`
	// Probability is the packet loss probability: above 0 and at most 1, or below 1 at connection level. Required for
	// action Drop, and invalid otherwise.
	Probability float64 `json:"probability,omitempty" yaml:"probability,omitempty" unit:"share"`
	// Retransmit is how long a lost packet stalls its connection if no packet follows it. It is valid only for action Drop
	// at connection level. Default 200ms, the Linux minimum.
	Retransmit Duration `json:"retransmit,omitzero" yaml:"retransmit,omitempty"`
	// Bandwidth is in bytes per second, from BandwidthMin to BandwidthMax. Required for action Bandwidth only.
	Bandwidth int64 `json:"bandwidth,omitempty" yaml:"bandwidth,omitempty" unit:"bandwidth"`
	// FlapMin and FlapMax bound how long a flapping Cut stays cut or healed. Set both or neither. Default: no flapping.
	FlapMin Duration `json:"flap_min,omitzero" yaml:"flap_min,omitempty"`
	FlapMax Duration `json:"flap_max,omitzero" yaml:"flap_max,omitempty"`
	// Seed seeds the rule's random choices. If it is 0, a seed is derived from the seed passed to New and the order in
	// which the rule was added.
	Seed uint64 `json:"seed,omitempty" yaml:"seed,omitempty"`
}

// WithDefaults returns a copy with every zero field set to its default for the given level.
func (r Rule) WithDefaults(level Level) Rule {
	if r.Action == Drop && level == ConnectionLevel && r.Retransmit == 0 {
		r.Retransmit = Duration(RetransmitDefault)
	}
	return r
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (r Rule) Validate(level Level) error {
	var errs valid.Errors
	fault := errs.Check
	fault(len(r.Name) <= NameBytesMax, "name: %d bytes, want at most %d", len(r.Name), NameBytesMax)
	valid.OneOf(&errs, "direction", r.Direction, Directions()...)
	valid.OneOf(&errs, "action", r.Action, Actions()...)

	if r.Lane != "" {
		valid.OneOf(&errs, "lane", r.Lane, Lanes()...)
	}

	fault(r.Lane == "" || level == ConnectionLevel, "lane: %q, want none: QUIC datagrams cannot be matched by lane",
		r.Lane)
	r.validateDelay(fault)
	r.validateDrop(level, fault)

	if r.Action == Bandwidth {
		fault(r.Bandwidth >= BandwidthMin && r.Bandwidth <= BandwidthMax, "bandwidth: %d, want %d to %d bytes per second",
			r.Bandwidth, BandwidthMin, int64(BandwidthMax))
	} else {
		fault(r.Bandwidth == 0, "bandwidth: %d, want none with action %s", r.Bandwidth, r.Action)
	}

	least := time.Duration(r.FlapMin)
	most := time.Duration(r.FlapMax)
	if r.Action == Cut && (least != 0 || most != 0) {
		fault(least >= FlapLeast && least <= most && most <= DelayMax, "flap_min: %v, flap_max: %v, want %v to %v",
			least, most, FlapLeast, DelayMax)
	} else {
		fault(least == 0 && most == 0, "flap_min: %v, flap_max: %v, want none with action %s", least, most, r.Action)
	}
	return errs.Err()
}

func (r Rule) validateDelay(fault func(ok bool, format string, args ...any)) {
	delay := time.Duration(r.Delay)
	jitter := time.Duration(r.Jitter)
	if r.Action == Delay {
		fault(delay > 0 && delay <= DelayMax, "delay: %v, want more than 0 and at most %v", delay, DelayMax)
		fault(jitter >= 0 && jitter <= delay, "jitter: %v, want 0 to delay (%v)", jitter, delay)
		return
	}
	fault(delay == 0, "delay: %v, want none with action %s", delay, r.Action)
	fault(jitter == 0, "jitter: %v, want none with action %s", jitter, r.Action)
}

func (r Rule) validateDrop(level Level, fault func(ok bool, format string, args ...any)) {
	wait := time.Duration(r.Retransmit)
	if r.Action != Drop {
		fault(r.Probability == 0, "probability: %v, want none with action %s", r.Probability, r.Action)
		fault(wait == 0, "retransmit: %v, want none with action %s", wait, r.Action)
		return
	}

	fault(r.Probability > 0 && r.Probability <= 1, "probability: %v, want more than 0 and at most 1", r.Probability)
	if level == DatagramLevel {
		fault(wait == 0, "retransmit: %v, want none: QUIC does its own loss recovery", wait)
		return
	}

	fault(r.Probability < 1, "probability: %v, want less than 1 at connection level; use action %s to drop everything",
		r.Probability,
		Cut)
	fault(wait > 0 && wait <= DelayMax, "retransmit: %v, want more than 0 and at most %v", wait, DelayMax)
}

// RuleState is a rule and its current state.
type RuleState struct {
	Rule
	// Level is the level at which the rule applies.
	Level Level `json:"level"`
	// Hits counts the reads, writes, dials or datagrams that the rule affected. For Drop, it counts only losses.
	Hits int64 `json:"hits"`
	// Healed is set while a flapping cut lets traffic pass.
	Healed bool `json:"healed,omitempty"`
}
