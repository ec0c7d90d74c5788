package saturation

import (
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

const (
	// A p99 of up to nearFactor times the limit is within the variation of a p99 between repeats.
	nearFactor = 2
	// The curve is flat if such a near miss lies flatSpanMin times above the knee, or more.
	flatSpanMin = 1.25
	// A shorter period of a falling load shows only one stall.
	nearLengthMin = time.Second
	// servedShareMin is the share of the offered rate that the cluster must have served, as in a sustained attempt.
	servedShareMin = 0.99
)

// flatTo returns the highest rate above the knee that the cluster served with a p99 close to the limit, or 0 unless
// that is far above the knee. On such a flat curve, noise decides where the p99 crosses the limit. If the search
// confirms its knee, only the long attempts count, because a burst meets no compaction.
func flatTo(rows []result.SaturationRow, kneePerS, limitUs float64, confirms bool) (perS float64) {
	for i := range rows {
		row := &rows[i]
		long := row.ConfirmS > 0 && time.Duration(row.ToUs-row.FromUs)*time.Microsecond >= nearLengthMin
		served := row.OK >= row.N && row.AchievedPerS >= servedShareMin*row.OfferedPerS
		near := row.Outcome == result.OutcomeMissed && row.P99Us > limitUs && row.P99Us <= nearFactor*limitUs
		if row.Phase == result.SaturationSearch && (long || !confirms) && served && near {
			perS = max(perS, row.RatePerS)
		}
	}

	if perS < flatSpanMin*kneePerS {
		return 0
	}
	return perS
}
