package network

import (
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
)

// recommendation gives the loss threshold at which QUIC becomes better, or "" if the study has none. A round
// trip has one if QUIC is better at that loss and at every higher loss of the study.
//
// TCP is recommended for the remaining networks only if QUIC is better in none of them, and most of them are decided.
func (s *Study) recommendation() string {
	f := s.compare(quicStack, s.payload)
	rest := s.of(s.payload)
	a := axesOf(rest)
	from := map[float64][]string{}
	for _, rtt := range a.rtts {
		threshold := -1.0
		for _, loss := range slices.Backward(a.losses) {
			i := slices.IndexFunc(rest, func(c *cell) bool { return c.rttUs == rtt && c.loss == loss })
			if i < 0 || f.in[rest[i]].Outcome != stats.Better {
				break
			}
			threshold, rest = loss, slices.Delete(rest, i, i+1)
		}
		from[threshold] = append(from[threshold], milliseconds(rtt))
	}

	var parts []string
	for _, loss := range a.losses {
		switch rtts := from[loss]; {
		case len(rtts) == 0:
		case len(parts) > 0:
			parts = append(parts, "from "+percent(loss)+" at "+format.Listed(rtts))
		case len(rtts) == len(a.rtts) && len(rtts) > 1:
			parts = append(parts, "from "+percent(loss)+" loss")
		default:
			parts = append(parts, "from "+percent(loss)+" loss at "+format.Listed(rtts)+" RTT")
		}
	}

	if len(parts) == 0 || len(rest) == 0 {
		return ""
	}

	text, n := "QUIC pays off "+format.Listed(parts), f.count(rest)
	switch {
	case n[stats.Better] > 0 || 2*(n[stats.Worse]+n[stats.Equivalent]) <= len(rest):
		return text
	case len(from[-1]) > 0:
		return text + "; otherwise, use TCP"
	}
	return text + "; below that, use TCP"
}
