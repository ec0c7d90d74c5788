package scenario

import (
	"time"

	"github.com/raftmark/raftmark/bench/calibrate"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/result"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// LabLink holds the network conditions that only placement netns can emulate.
type LabLink struct {
	Burst   float64 `yaml:"burst,omitempty"`
	Reorder float64 `yaml:"reorder,omitempty" unit:"share"`
	Queue   Size    `yaml:"queue,omitempty"`
}

// defaultRoundTrips is the default of Election.RoundTrips.
const defaultRoundTrips = result.ElectionRoundTrips

// paced returns the scenario with its link profiles applied, and its election timings scaled to its links.
func (s Scenario) paced() Scenario {
	s = s.profiled()
	if s.Placement != PlacementNetns {
		return s
	}
	_, _, slowest := SlowestLink(s)
	return Paced(s, slowest)
}

// Paced returns the scenario with its election timings scaled to the slowest round trip between its nodes. A scenario
// with non-default timings is returned unchanged.
func Paced(s Scenario, slowest time.Duration) Scenario {
	own := Default()
	if HasOwnTimeouts(s) || Foreign(s) {
		return s
	}

	trips := s.Election.RoundTrips
	if trips == 0 {
		trips = defaultRoundTrips
	}

	least := Duration(trips) * Duration(slowest)
	if grown := float64(least) / float64(s.Election.Min); grown > 1 {
		grow := func(d Duration) Duration { // rounded for readability
			return Duration((time.Duration(float64(d) * grown)).Round(time.Microsecond))
		}
		s.Election.Min, s.Election.Max, s.Heartbeat = least, grow(s.Election.Max), grow(s.Heartbeat)
		if s.Trial.Recover == own.Trial.Recover {
			s.Trial.Recover = max(s.Trial.Recover, 5*s.Election.Max)
		}
	}

	return s
}

// HasOwnTimeouts reports whether the heartbeat or an election timeout differs from its default.
func HasOwnTimeouts(s Scenario) bool {
	usual := Default()
	return s.Heartbeat != usual.Heartbeat || s.Election.Min != usual.Election.Min || s.Election.Max != usual.Election.Max
}

// SlowestLink returns the pair of nodes with the longest emulated round trip, and that round trip. It returns zeros for
// a single node.
func SlowestLink(s Scenario) (from, to int, slowest time.Duration) {
	slowest = -1
	plan := LabPlan(s, 0)
	nodes := min(s.Nodes, nodesMax) // Validate calls this function before it has checked the number
	for a := 1; a <= nodes; a++ {
		for b := a + 1; b <= nodes; b++ {
			if d := roundTrip(plan, a, b); d > slowest {
				from = a
				to = b
				slowest = d
			}
		}
	}
	return from, to, max(0, slowest)
}

// Limits of emulated links in the network lab.
const (
	labBandwidthMin = 10_000
	labReorderMax   = 0.5
)

// labKeys returns the keys of the scenario that only the network lab applies.
func (s Scenario) labKeys() (keys []string) {
	for _, only := range []struct {
		field string
		set   bool
	}{
		{"link.profile", s.Link.Profile != ""}, {"regions", len(s.Regions) > 0},
		{"links", len(s.Links) > 0}, {"client_link", !s.ClientLink.IsZero()}, {"retransmit_min", s.RetransmitMin != 0},
		{"link.burst, reorder or queue", s.Link.LabLink != LabLink{}}, {"election.round_trips", s.Election.RoundTrips != 0},
		{"host_bandwidth", s.HostBandwidth != 0},
	} {
		if only.set {
			keys = append(keys, only.field)
		}
	}
	return keys
}

func (s Scenario) validateLab(f *fieldErrors) {
	lab := PlacementOf(s).lab
	for _, key := range s.labKeys() {
		f.need(lab, key, "set", "left out unless placement is %s", PlacementNetns)
	}

	if !lab {
		return
	}

	f.need(s.Election.RoundTrips >= 0 && s.Election.RoundTrips <= 1000, "election.round_trips", s.Election.RoundTrips,
		"1 to 1000, or left out")
	f.need(s.RetransmitMin == 0 || (s.RetransmitMin >= Duration(time.Millisecond) &&
		s.RetransmitMin%Duration(time.Millisecond) == 0 && s.RetransmitMin <= Duration(time.Minute)),
		"retransmit_min", s.RetransmitMin, "1ms to 1m, in whole milliseconds")
	validateBandwidth(f, "host_bandwidth", s.HostBandwidth)

	validate := Link.validateLab
	if len(s.Regions) > 0 {
		validate = Link.validateWithRegions
	}
	validate(s.ClientLink, f, "client_link")
	validate(s.Link, f, "link")
	s.validateLinks(f)

	_, _, slowest := SlowestLink(s)
	f.need(Foreign(s) || slowest <= time.Duration(s.Election.Min/2), "election.min", s.Election.Min,
		"two round trips (%s) or more", 2*slowest)
}

func validateBandwidth(f *fieldErrors, field string, b Bandwidth) {
	f.need(b == 0 || (b >= labBandwidthMin && b <= linkfaults.BandwidthMax), field, b, "0, or %s or more",
		Bandwidth(labBandwidthMin))
}

// validateWithRegions checks a link whose delay comes from the round trips. Its jitter is later limited to that delay.
func (l Link) validateWithRegions(f *fieldErrors, field string) {
	const replaced = "left out with regions, whose round_trips set the delays"
	f.need(l.Profile == "", field+".profile", quoted(l.Profile), replaced)
	f.need(l.Profile != "" || l.Delay == 0, field+".delay", l.Delay, replaced)

	l.Profile = ""
	l.Delay = Duration(relay.DelayMax)
	l.validateLab(f, field)
}

func (l Link) validateLab(f *fieldErrors, field string) {
	if l.Profile != "" {
		f.oneOf(field+".profile", l.Profile, profileNames()...)
	}
	f.need(l.Delay >= 0 && l.Delay <= Duration(relay.DelayMax), field+".delay", l.Delay, "0s to %s", relay.DelayMax)
	f.need(l.Jitter >= 0 && l.Jitter <= l.Delay, field+".jitter", l.Jitter, "0s to %s.delay (%s)", field, l.Delay)
	f.need(l.Loss >= 0 && l.Loss <= linkLossMax, field+".loss", l.Loss, "0 to %v", linkLossMax)
	validateBandwidth(f, field+".bandwidth", l.Bandwidth)
	f.need(l.Burst == 0 || (l.Burst >= 1 && l.Burst <= relay.BurstMax), field+".burst", l.Burst, "1 to %d", relay.BurstMax)
	f.need(l.Reorder >= 0 && l.Reorder <= labReorderMax, field+".reorder", l.Reorder, "0 to %v", labReorderMax)
	f.need(l.Queue >= 0 && l.Queue <= relay.QueueMax, field+".queue", l.Queue, "0B to %d", relay.QueueMax)
	f.need(l.Queue == 0 || l.Bandwidth > 0, field+".queue", l.Queue, "left out unless a bandwidth is set")
	f.need(l.Burst == 0 || l.Loss > 0, field+".burst", l.Burst, "left out unless a loss is set")
}

// calibrated returns the transport configuration that calibration measures on loopback. It omits the links of the
// network lab, whose configured delay is added later. It also omits packet loss, because calibration does not resend
// lost messages.
func (s Scenario) calibrated() calibrate.Transport {
	t := calibrate.Transport{Name: s.Transport, PayloadBytes: s.payload()}
	if !PlacementOf(s).lab {
		s.Link.Loss = 0
		t.Links, t.Link = s.Link.rules(), s.Link.String()
	}
	return t
}
