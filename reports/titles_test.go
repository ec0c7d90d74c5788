package reports_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// A title is quoted without its page, so it must say all that qualifies the values on which it rests.
func TestTitleQualifiesItsValues(t *testing.T) {
	t.Parallel()
	var quoted, ranked int // the values that needed a qualification
	for seed := range uint64(race.Pick(90, 30)) {
		random := reporttest.NewRandom(seed)
		if seed%2 == 1 {
			random.KeepArm()
		}
		r := reporttest.Render(t, reporttest.Write(t, random.Write))
		a := &agreement{Random: random, table: r.Results, output: fmt.Sprint("seed ", seed)}

		switch {
		case r.Document.Stamp != "":
		case r.Document.Arms == nil:
			quoted += a.checkQuoted(r)
		default:
			ranked += a.checkRanked(r)
		}
		for _, problem := range a.problems {
			t.Error(problem)
		}
	}

	if quoted == 0 || ranked == 0 {
		t.Errorf("got %d quoted and %d ranked values that need a qualification, want some of each", quoted, ranked)
	}
}

// checkQuoted checks each value in the title of a single arm, and returns how many are bounds or disturbed.
func (a *agreement) checkQuoted(r reports.Rendered) (qualified int) {
	const quantity = `(?:[≥≤] )?\d[\d,.]*(?: µs| ms| s|/s)`

	title := r.Document.Title
	arm := a.table.Arms[slices.IndexFunc(a.table.Arms, func(arm result.TableArm) bool { return arm.Status.Quotable() })]
	text := oneLine(r.Compact)
	for _, stated := range captures(`(`+quantity+`(?: \(undisturbed: `+quantity+`\))?)`, title) {
		if strings.Contains(title, stated+" offered") {
			continue
		}

		whole, undisturbed, _ := strings.Cut(strings.TrimSuffix(stated, ")"), " (undisturbed: ")
		p := parsePrinted(whole)
		i := slices.IndexFunc(arm.Values, func(v result.Value) bool { return p.rounds(v.Value) })
		if !a.want(i >= 0, "%q in %q is not a value of the table", whole, title) {
			continue
		}

		v := arm.Values[i]
		a.want(p.bound == v.Bound, "%q lacks the bound %q of %s", title, v.Bound, v.Metric)
		if v.Bound != result.Exact {
			qualified++
			a.want(strings.Contains(text, v.Cause.Reason()), "%q does not explain its bound", text)
		}
		if v.UndisturbedDiffers() {
			qualified++
			a.want(parsePrinted(undisturbed).rounds(v.Undisturbed), "%q lacks the undisturbed %v", title, v.Undisturbed)
			a.want(strings.Contains(text, "Undisturbed: "), "%q does not define undisturbed", text)
		}
	}
	return qualified
}

// checkRanked checks a title in which one arm beats another, and returns 1 if a busy host affected one of them.
func (a *agreement) checkRanked(r reports.Rendered) (qualified int) {
	claim, _, _ := strings.Cut(r.Document.Title, "; ")
	plain := qualifierForm.ReplaceAllString(claim, "")

	var given, winner, loser, column string
	if m := lowerForm.FindStringSubmatch(plain); m != nil {
		given, winner, loser, column = m[1], m[2], m[3], m[4]
	} else if m := higherForm.FindStringSubmatch(plain); m != nil {
		given, winner, loser, column = m[1], m[2], m[3], m[5]
	} else {
		return 0
	}

	key := a.keyOf(column, r.Document.Arms.Caption)
	better, _ := a.armOf(given+winner).Value(key.Name, key.At)
	worse, _ := a.armOf(given+loser).Value(key.Name, key.At)
	busy := better.Disturbed || worse.Disturbed || better.UndisturbedDiffers() || worse.UndisturbedDiffers()
	a.want(strings.Contains(claim, "on a busy host") == busy, "got %q for %+v and %+v", claim, better, worse)
	if busy {
		return 1
	}
	return 0
}
