package faultfs

import (
	"fmt"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/valid"
)

// Op is a kind of file system operation. The package comment lists the calls that belong to each kind.
type Op string

// Kinds of operations.
const (
	Sync   Op = "sync"
	Write  Op = "write"
	Read   Op = "read"
	Create Op = "create"
	Remove Op = "remove"
	Any    Op = "any"
)

// Ops returns all kinds of operations.
func Ops() []Op { return []Op{Sync, Write, Read, Create, Remove, Any} }

// Action is what a rule does to an operation.
type Action string

// Actions.
const (
	// Delay blocks the operation for Rule.Delay.
	Delay Action = "delay"
	// Stall blocks the operation until the rules are cleared or the file system is closed.
	Stall Action = "stall"
	// Error fails the operation with Rule.Error, without running it.
	Error Action = "error"
	// Short writes half of the bytes, and then fails with Rule.Error.
	Short Action = "short"
)

// Actions returns all actions.
func Actions() []Action { return []Action{Delay, Stall, Error, Short} }

// Names of the errors that a rule can inject.
const (
	EIO    = "EIO"
	ENOSPC = "ENOSPC"
)

// errorNumber returns the errno with the given name.
func errorNumber(name string) (syscall.Errno, bool) {
	switch name {
	case EIO:
		return syscall.EIO, true
	case ENOSPC:
		return syscall.ENOSPC, true
	}
	return 0, false
}

// Limits for rules.
const (
	RulesMax     = 64
	PathBytesMax = 4096
	DelayMax     = time.Hour
	CountMax     = 1 << 40
)

// Duration is a time.Duration that is encoded as text in JSON, such as "20ms".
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

// Rule selects operations and the fault to apply to them.
type Rule struct {
	// Op is the kind of operation. Required.
	Op Op `json:"op" yaml:"op" choice:"sync,write,read,create,remove,any"`
	// Path is a substring that the path must contain. Empty matches all paths.
	Path string `json:"path,omitempty" yaml:"path,omitempty"`
	// Action is the fault to inject. Required.
	Action Action `json:"action" yaml:"action" choice:"delay,stall,error,short"`
	// Delay is the added latency. Required for action Delay, and invalid otherwise.
	Delay Duration `json:"delay,omitzero" yaml:"delay,omitempty"`
	// Jitter is the maximum deviation from Delay, and at most Delay. Each operation draws its own, uniformly. Default 0.
	Jitter Duration `json:"jitter,omitzero" yaml:"jitter,omitempty"`
	// Error is EIO or ENOSPC, and is valid only for actions Error and Short. Default: EIO, or ENOSPC for Short.
	Error string `json:"error,omitempty" yaml:"error,omitempty" choice:"EIO,ENOSPC"`
	// After is the number of matching operations to skip first. Default 0.
	After int64 `json:"after,omitempty" yaml:"after,omitempty"`
	// Count is the number of operations to affect. Default 0: unlimited.
	Count int64 `json:"count,omitempty" yaml:"count,omitempty"`
}

// Delays returns the range of the added latency.
func (r Rule) Delays() quantity.Spread {
	return quantity.Spread{Min: time.Duration(r.Delay - r.Jitter), Max: time.Duration(r.Delay + r.Jitter)}
}

// WithDefaults returns a copy with every zero field set to its default.
func (r Rule) WithDefaults() Rule {
	if r.Error == "" && r.Action == Error {
		r.Error = EIO
	}
	if r.Error == "" && r.Action == Short {
		r.Error = ENOSPC
	}
	return r
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (r Rule) Validate() error {
	var errs valid.Errors
	fault := errs.Check
	valid.OneOf(&errs, "op", r.Op, Ops()...)
	valid.OneOf(&errs, "action", r.Action, Actions()...)
	fault(len(r.Path) <= PathBytesMax, "path: %d bytes, want at most %d", len(r.Path), PathBytesMax)

	delay := time.Duration(r.Delay)
	switch r.Action {
	case Delay:
		fault(delay > 0 && delay <= DelayMax, "delay: %v, want more than 0 and at most %v", delay, DelayMax)
	default:
		fault(delay == 0, "delay: %v, want none with action %s", delay, r.Action)
	}

	fault(r.Jitter >= 0 && r.Jitter <= max(0, r.Delay), "jitter: %v, want 0 to the delay", time.Duration(r.Jitter))

	switch r.Action {
	case Error, Short:
		_, known := errorNumber(r.Error)
		fault(known, "error: %q, want %s or %s", r.Error, EIO, ENOSPC)
	default:
		fault(r.Error == "", "error: %q, want none with action %s", r.Error, r.Action)
	}

	fault(r.Action != Short || r.Op == Write, "op: %q, want %s with action %s", r.Op, Write, Short)
	fault(r.After >= 0 && r.After <= CountMax, "after: %d, want 0 to %d", r.After, int64(CountMax))
	fault(r.Count >= 0 && r.Count <= CountMax, "count: %d, want 0 to %d", r.Count, int64(CountMax))
	return errs.Err()
}

// RuleState is a rule and its counters.
type RuleState struct {
	Rule
	// Matched counts the matching operations, including those that were unaffected because of After or Count.
	Matched int64 `json:"matched"`
	// Hits counts the operations that the rule affected.
	Hits int64 `json:"hits"`
	// Waiting is the number of operations that the rule currently blocks.
	Waiting int64 `json:"waiting"`
}
