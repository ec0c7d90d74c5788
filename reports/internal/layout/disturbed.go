package layout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// divergence is a number that differs by more than 25% with and without the disturbed time.
type divergence struct {
	name   string
	factor float64
	text   string
}

// divergences returns a clause, with a leading semicolon, that gives both values of each kind of number for which they
// differ by more than 25%. Of several arms, it names the one with the largest difference. It returns "" if there is
// none.
func divergences(all []*model.Study) string {
	var found []divergence
	for _, s := range all {
		for _, a := range s.Arms {
			of := ""
			if len(all) > 1 || len(s.Arms) > 1 {
				of = " of “" + format.Arm(a.Label) + "”"
			}
			found = append(found, divergencesOf(&a.Arm, of)...)
		}
	}
	if len(found) == 0 {
		return ""
	}

	slices.SortStableFunc(found, func(a, b divergence) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(b.factor, a.factor))
	})
	var texts []string
	for _, d := range slices.CompactFunc(found, func(a, b divergence) bool { return a.name == b.name }) {
		texts = append(texts, d.text)
	}
	return "; if the disturbed time is included, " + strings.Join(texts, ", and ")
}

// divergencesOf compares the headline numbers of an arm. The parameter of follows the name of each.
func divergencesOf(arm *result.Arm, of string) (found []divergence) {
	add := func(name string, whole, undisturbed *float64, text func(float64) string) {
		if whole == nil || undisturbed == nil || !finding.Diverge(*whole, *undisturbed) {
			return
		}
		d := divergence{
			name:   name,
			factor: max(*whole, *undisturbed) / min(*whole, *undisturbed),
			text:   fmt.Sprintf("the %s%s is %s instead of %s", name, of, text(*whole), text(*undisturbed)),
		}
		if *whole == 0 {
			d.text = fmt.Sprintf("the %s%s is not reached", name, of)
		}
		found = append(found, d)
	}

	whole := arm.Whole()
	undisturbed := arm.Undisturbed()
	if arm.Steady != nil {
		all := whole.Steady.ResponseUs
		part := undisturbed.Steady.ResponseUs
		add(metric.Named(metric.ResponseP50).Label, all.P50, part.P50, format.Time)
		add(metric.Named(metric.ResponseP99).Label, all.P99, part.P99, format.Time)
	}
	if arm.Saturation != nil {
		add("sustained rate", &whole.Saturation.MaxPerS, &undisturbed.Saturation.MaxPerS, format.Ops)
	}
	for i := range min(len(whole.Closed), len(undisturbed.Closed)) {
		add("closed-loop throughput", &whole.Closed[i].PerS, &undisturbed.Closed[i].PerS, format.Ops)
	}
	for i, f := range whole.Faults {
		if f.Kind != faultkind.NoOp {
			add("median "+f.Kind+" outage", f.OutageMs.P50, undisturbed.Faults[i].OutageMs.P50, format.TimeMs)
		}
	}
	return found
}
