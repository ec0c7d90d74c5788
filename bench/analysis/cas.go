package analysis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// CASText states how many compare-and-sets of all arms changed nothing. It returns "" if none were counted.
func CASText(s *result.Summary) string {
	var unswapped, all int64
	var percents []float64
	for _, a := range s.Arms {
		if n := a.CAS.Swapped + a.CAS.Unswapped; n > 0 {
			unswapped += a.CAS.Unswapped
			all += n
			percents = append(percents, 100*float64(a.CAS.Unswapped)/float64(n))
		}
	}

	switch {
	case all == 0:
		return ""
	case unswapped == 0:
		return fmt.Sprintf("all %d wrote their value", all)
	}

	share := fmt.Sprintf("%.3g%%", percents[0])
	if len(percents) > 1 {
		share = fmt.Sprintf("%.3g%% to %.3g%% per arm", slices.Min(percents), slices.Max(percents))
	}
	return fmt.Sprintf("%d of %d (%s) found another value and changed nothing; they count as ok", unswapped, all, share)
}
