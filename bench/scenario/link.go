package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/quantity"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Link holds the network conditions of one direction of a link, so a round trip takes twice the delay. Package
// transport/faults explains how each transport emulates them.
type Link struct {
	Profile   string    `yaml:"profile,omitempty" choice:"same-zone,zones,continent,ocean,wifi,mobile,flaky-switch"`
	Delay     Duration  `yaml:"delay,omitempty"`
	Jitter    Duration  `yaml:"jitter,omitempty"`
	Loss      float64   `yaml:"loss,omitempty" unit:"share"`
	Bandwidth Bandwidth `yaml:"bandwidth,omitempty"`
	LabLink   `yaml:",inline"`

	zeros linkZeros
}

const (
	linkLossMax      = 0.5
	linkBandwidthMin = 1_000_000
)

// IsZero reports whether the link has no emulated conditions.
func (l Link) IsZero() bool { return l == Link{} }

func (s Scenario) validateLink(f *fieldErrors) {
	l := s.Link
	if PlacementOf(s).lab {
		return // see validateLab
	}
	// Two round trips must fit into an election timeout, or leadership is unstable.
	f.need(l.Delay >= 0 && l.Delay <= s.Election.Min/4, "link.delay", l.Delay,
		"0s to a quarter of election.min (%s, an rtt of %s); a longer delay needs a longer election timeout",
		s.Election.Min/4, s.Election.Min/2)
	f.need(l.Jitter >= 0 && l.Jitter <= l.Delay, "link.jitter", l.Jitter, "0s to link.delay (%s)", l.Delay)
	f.need(l.Loss >= 0 && l.Loss <= linkLossMax, "link.loss", l.Loss, "0 to %v", linkLossMax)
	f.need(l.Bandwidth == 0 || (l.Bandwidth >= linkBandwidthMin && l.Bandwidth <= linkfaults.BandwidthMax),
		"link.bandwidth",
		l.Bandwidth, "0, or %s or more", Bandwidth(linkBandwidthMin))
	f.need(l == Link{} || s.Transport != "mem", "link", "set", "left out with transport mem")
}

// Bandwidth is a number of bytes per second, written with a unit: 100MB/s.
type Bandwidth int64

// String formats the bandwidth as in a scenario file.
func (b Bandwidth) String() string {
	for _, u := range []struct {
		name  string
		bytes Bandwidth
	}{{"GB/s", 1e9}, {"MB/s", 1e6}, {"kB/s", 1e3}} {
		if b != 0 && b%u.bytes == 0 {
			return strconv.FormatInt(int64(b/u.bytes), 10) + u.name
		}
	}
	return strconv.FormatInt(int64(b), 10) + "B/s"
}

// MarshalText implements encoding.TextMarshaler.
func (b Bandwidth) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Bandwidth) UnmarshalText(text []byte) error {
	parsed, ok := quantity.BytesPerSecond(clean(text))
	if !ok || parsed < 0 || parsed > linkfaults.BandwidthMax {
		return syntaxError{clean(text), "a bandwidth such as 100MB/s or 1Gbit/s"}
	}
	*b = Bandwidth(parsed)
	return nil
}

// String describes the link's conditions, or returns "" if it has none.
func (l Link) String() string {
	if l.IsZero() {
		return ""
	}

	text := l.Profile
	for _, part := range []struct {
		set  bool
		text string
	}{
		{l.Delay > 0, "delay " + l.Delay.String()}, {l.Jitter > 0, "jitter " + l.Jitter.String()},
		{l.Loss > 0, "loss " + strconv.FormatFloat(l.Loss, 'f', -1, 64)}, {l.Bandwidth > 0, l.Bandwidth.String()},
		{l.Burst > 1, fmt.Sprintf("%g lost in a row", l.Burst)}, {l.Reorder > 0, fmt.Sprintf("reordered %g", l.Reorder)},
		{l.Queue > 0, "queue " + l.Queue.String()},
	} {
		if part.set && text != "" {
			text += ", "
		}
		if part.set {
			text += part.text
		}
	}

	return text
}

// tuned reports whether the scenario has a setting that only some transports support.
func (s Scenario) tuned() bool { return s.Tuning != transportkind.Tuning{} }

func (s Scenario) validateTransport(f *fieldErrors) {
	transports := transportkind.Networked()
	if s.Placement == PlacementInproc {
		transports = transportkind.All()
	}

	f.oneOf("transport", s.Transport, transports...)
	f.need(!s.tuned() || PlacementOf(s).processes, "placement", quoted(s.Placement),
		"%s with any of %s", PlacementProcess, strings.Join(transportkind.TuningKeys(), ", "))

	kind := transportkind.Named(s.Transport)
	for _, v := range slices.Concat(transportkind.CheckBounds(s.Tuning), kind.CheckSupport(s.Tuning)) {
		f.need(false, v.Key, v.Value, "%s", v.Want)
	}
}
