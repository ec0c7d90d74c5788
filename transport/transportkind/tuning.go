package transportkind

import (
	"cmp"
	"regexp"
)

// Tuning holds the node settings that only some transports support. A zero field selects its default.
//
// A field here is the only declaration of its setting. server.Config, transport.Options and scenario.Scenario embed the
// struct, so the field is also a key of node files and scenarios, a key of --set, and an axis. Its comment follows the
// rules of server.Config, and its role is "tested" unless it has a tag "role". The tag "only" lists the transports that
// support it. Validation refuses it for the others.
type Tuning struct {
	// Congestion is the TCP congestion control algorithm, such as cubic or bbr. Linux only. Default: the kernel's choice.
	Congestion string `yaml:"congestion,omitempty" json:"congestion,omitempty" choice:"lower" only:"tcp,tls"`
	// AppendStreams is the number of QUIC streams for the append lane, 1 to 8. More streams reduce head-of-line blocking
	// after a lost packet, but can reorder messages, which the leader must then resend. Default: 1.
	AppendStreams int `yaml:"append_streams,omitempty" json:"append_streams,omitempty" only:"quic"`
	// HeartbeatDatagrams sends heartbeats and their replies as QUIC datagrams, which earlier packet loss cannot delay.
	// They are not retransmitted. Default: false.
	HeartbeatDatagrams bool `yaml:"heartbeat_datagrams,omitempty" json:"heartbeat_datagrams,omitempty" only:"quic"`
	// FEC adds forward error correction to QUIC, between nodes that both set it. A lost packet then costs neither a round
	// trip nor the congestion window, at the price of more bytes. Default: false.
	FEC bool `yaml:"quic_fec,omitempty" json:"quic_fec,omitempty" only:"quic"`
	// Compression compresses entries and snapshots with S2, between nodes that both set it. It saves bandwidth and costs
	// CPU time. Under encryption, the compressed sizes can reveal secret values. Default: false.
	Compression bool `yaml:"compression,omitempty" json:"compression,omitempty" only:"tcp,tls,quic"`
}

// AppendStreamsMax bounds [Tuning.AppendStreams].
const AppendStreamsMax = 8

// WithDefaults returns a copy of t in which zero fields have their defaults. Like the other functions on a Tuning, it
// is not a method, because the structs that embed a Tuning would inherit it.
func WithDefaults(t Tuning) Tuning {
	t.AppendStreams = cmp.Or(t.AppendStreams, 1)
	return t
}

// CheckBounds returns the settings whose values are invalid with every transport.
func CheckBounds(t Tuning) (found Violations) {
	t = WithDefaults(t)
	found.check(t.Congestion == "" || IsCongestionName(t.Congestion), &t, &t.Congestion,
		"the name of a kernel algorithm, such as cubic: 1 to 15 of a-z, 0-9, '-' and '_'")
	found.check(t.AppendStreams >= 1 && t.AppendStreams <= AppendStreamsMax, &t, &t.AppendStreams,
		"1 to %d", AppendStreamsMax)
	return found
}

// congestionName matches the names that the kernel allows: TCP_CA_NAME_MAX without the terminating NUL.
var congestionName = regexp.MustCompile(`^[a-z0-9_-]{1,15}$`)

// IsCongestionName reports whether a congestion control algorithm can have the name.
func IsCongestionName(name string) bool { return congestionName.MatchString(name) }
