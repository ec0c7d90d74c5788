package scenario

import (
	"strings"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// stackAxis sets a transport together with the settings that matter on a lossy link. "tls/cubic/rto=10ms" selects TLS
// over kernel TCP, with CUBIC congestion control and a minimum retransmission timeout of 10 ms. "quic/datagrams"
// selects QUIC with heartbeats sent as datagrams, and "quic/fec" selects QUIC with forward error correction.
type stackAxis struct{ scenario *Scenario }

// UnmarshalText sets the transport and replaces the settings in [transportkind.StackKeys].
func (a stackAxis) UnmarshalText(text []byte) error {
	transport, rest, _ := strings.Cut(string(text), "/")
	transport = choice.Match(transport, transportkind.All()...)
	rest = strings.ToLower(rest)
	kind := transportkind.Named(transport)
	overUDP := kind.Network == transportkind.OverUDP // an unknown name is left to validation

	tuning := transportkind.Tuning{Compression: a.scenario.Compression}
	var retransmit Duration
	for part := range strings.SplitSeq(rest, "/") {
		least, isTimeout := strings.CutPrefix(part, "rto=")
		switch {
		case part == "" && rest == "":
		case isTimeout && !overUDP:
			if err := retransmit.UnmarshalText([]byte(least)); err != nil {
				return err
			}
		case part == "datagrams" && overUDP:
			tuning.HeartbeatDatagrams = true
		case part == "fec" && overUDP:
			tuning.FEC = true
		case !overUDP && part != "datagrams" && part != "fec" && tuning.Congestion == "" &&
			transportkind.IsCongestionName(part):
			tuning.Congestion = part
		default:
			return syntaxError{string(text),
				"a stack such as tls, tls/cubic, tls/bbr/rto=10ms, quic, quic/fec or quic/datagrams"}
		}
	}

	a.scenario.Transport = transport
	a.scenario.Tuning = tuning
	a.scenario.RetransmitMin = retransmit
	return nil
}

// StackOf returns the value of the axis stack that selects a scenario's transport and its tuning.
func StackOf(s Scenario) string {
	parts := []string{s.Transport}
	if s.Congestion != "" {
		parts = append(parts, s.Congestion)
	}
	if s.FEC {
		parts = append(parts, "fec")
	}
	if s.HeartbeatDatagrams {
		parts = append(parts, "datagrams")
	}
	if s.RetransmitMin != 0 {
		parts = append(parts, "rto="+s.RetransmitMin.String())
	}
	return strings.Join(parts, "/")
}
