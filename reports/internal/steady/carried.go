package steady

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// carriedFactor is how far above the result of a saturation search a rate must be for a report to mention it.
const carriedFactor = 1.5

// Carried returns a sentence for each arm whose saturation search ended far below a rate that the cluster served in
// full, but too slowly. It prefers the long attempts.
func Carried(s *model.Study) (sentences []string) {
	for _, a := range s.Arms {
		var best *result.SaturationRow
		for i := range s.Saturation {
			r := &s.Saturation[i]
			served := r.Arm == a.Name && a.Saturation != nil && r.Outcome == result.OutcomeMissed && r.OK >= r.N &&
				r.P99Us > a.Saturation.SLOP99Us && r.AchievedPerS >= max(0.95*r.OfferedPerS, carriedFactor*a.Saturation.MaxPerS)
			if served && (best == nil || r.ConfirmS > best.ConfirmS ||
				(r.ConfirmS == best.ConfirmS && r.AchievedPerS > best.AchievedPerS)) {
				best = r
			}
		}

		if best == nil {
			continue
		}

		subject := "The cluster"
		if len(s.Arms) > 1 {
			subject = "With " + format.Arm(a.Label) + ", the cluster"
		}

		sentences = append(sentences, fmt.Sprintf("%s also carried %s during %.1f s, but with a p99 of %s.", subject,
			format.Ops(best.AchievedPerS), float64(best.ToUs-best.FromUs)/1e6, format.Time(best.P99Us)))
	}

	return sentences
}
