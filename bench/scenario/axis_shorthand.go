package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The shorthand axes are familiar names for common comparisons. Each one sets a single key.
const (
	axisBatching   = "batching"   // raft.message_entries_max
	axisPipelining = "pipelining" // raft.inflight_messages_max
	axisRTT        = "rtt"        // link.delay
	axisLoss       = "loss"       // link.loss
)

// sameKey returns the other axis that sets the same key, or "".
func sameKey(axis string) string {
	for _, pair := range [][2]string{
		{axisBatching, "message_entries_max"}, {axisPipelining, "inflight_messages_max"}, {axisRTT, "link.delay"},
		{axisLoss, "link.loss"},
	} {
		if i := slices.Index(pair[:], axis); i >= 0 {
			return pair[1-i]
		}
	}
	return ""
}

// parseSwitch parses on, off, true or false.
func parseSwitch(text string) (on, ok bool) {
	switch strings.ToLower(text) {
	case "on":
		return true, true
	case "off":
		return false, true
	}
	on, err := strconv.ParseBool(strings.ToLower(text))
	return on, err == nil
}

// switchAxis disables a feature by setting its limit to 1. Enabling it keeps any limit above 1.
type switchAxis struct{ limit *int }

// UnmarshalText implements encoding.TextUnmarshaler.
func (a switchAxis) UnmarshalText(text []byte) error {
	switch on, ok := parseSwitch(string(text)); {
	case !ok:
		return syntaxError{string(text), "on or off"}
	case !on:
		*a.limit = 1
	case *a.limit == 1:
		*a.limit = 0 // 0 selects the default limit
	}
	return nil
}

// rttAxis sets the one-way delay to half of a round-trip time.
type rttAxis struct{ link *Link }

// UnmarshalText implements encoding.TextUnmarshaler.
func (a rttAxis) UnmarshalText(text []byte) error {
	var rtt Duration
	if err := rtt.UnmarshalText(text); err != nil || rtt < 0 {
		return syntaxError{string(text), "a round-trip time such as 0, 500us or 10ms"}
	}
	a.link.Delay = rtt / 2
	return nil
}

// controlRTT ensures that the arms of the rtt axis differ only in their delay. The axis must be valid. Without this
// adjustment, the arm rtt=0 would bypass the delay injection layer, and placement netns would scale each arm's election
// timeouts separately.
func controlRTT(arms []Arm) error {
	var slowest time.Duration
	for i := range arms {
		s := &arms[i].Scenario
		if s.System != SystemRaftmark && s.Placement != PlacementTestbed {
			return &FieldError{
				Field: "axes." + axisRTT,
				Value: "set",
				Bound: fmt.Sprintf("left out with system %s, whose links cannot be delayed", s.System),
			}
		}

		if err := s.checkObjective(); err != nil {
			return fmt.Errorf("arm %s: %w", arms[i].Name, err)
		}

		s.Link.markExplicit(map[string]any{"delay": nil})
		if s.Placement == PlacementNetns {
			_, _, trip := SlowestLink(s.profiled())
			slowest = max(slowest, trip)
		}
	}

	for i := range arms {
		arms[i].Scenario = Paced(arms[i].Scenario, slowest)
	}
	return nil
}

// checkObjective rejects a saturation search whose p99 objective does not exceed the round-trip time. It is not part of
// Validate, because earlier releases accepted such searches with link.delay.
func (s Scenario) checkObjective() error {
	trip := Duration(QuorumTrip(s, s.bestLeader()))
	if !PlacementOf(s).lab && s.Nodes > 1 {
		trip = 2 * s.Link.Delay
	}
	if s.Saturation == nil || s.Saturation.SLOP99 > trip || s.Load.ReadShare >= 0.99 { // lease reads are local
		return nil
	}
	return &FieldError{
		Field: "saturation.slo_p99",
		Value: s.Saturation.SLOP99,
		Bound: fmt.Sprintf(
			"above the round trip between nodes (%s), which every write takes (example: -L slo_p99=%s)", trip, 5*trip),
	}
}
