package reports_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// armRow is a row of the table of arms, by the names of the columns.
type armRow struct {
	arm                result.TableArm
	cells, undisturbed map[string]string
}

// checkScreen checks the status, the table of arms and each sentence of a first screen.
func (a *agreement) checkScreen(output string, s screen) {
	a.output = output
	a.wantStatus(s.status)
	invalid := func(arm result.TableArm) bool { return !arm.Status.Quotable() }
	valid := slices.DeleteFunc(slices.Clone(a.table.Arms), invalid)
	if len(valid) == 0 {
		a.want(s.cells == nil && strings.HasPrefix(s.prose, "INVALID"), "got %+v, want only the stamp", s)
		return
	}
	if len(valid) == 1 && s.cells == nil {
		a.checkOnlyValidArm(valid[0], s)
		return
	}
	if !a.want(len(s.cells) > len(a.Arms), "got the table %q, want a row for each arm", s.cells) {
		return
	}

	rows := a.armRows(s.cells)
	for _, column := range s.cells[0][1:] {
		if column == "ratio" || column == "outcome" {
			continue
		}
		key := a.keyOf(column, s.caption)
		for _, row := range rows {
			a.wantValue(row.cells[column], row.arm, key)
			a.wantUndisturbed(row.undisturbed[column], row.arm, key)
		}
	}
	for _, row := range rows {
		a.checkRatio(row, rows, s.caption)
	}

	for sentence := range strings.SplitSeq(strings.TrimSuffix(s.prose, "."), ". ") {
		for clause := range strings.SplitSeq(sentence, "; ") {
			a.checkClause(clause, s.caption, rows)
		}
	}
}

// checkOnlyValidArm checks that each time and rate of a first screen without a table is a value of the arm.
func (a *agreement) checkOnlyValidArm(arm result.TableArm, s screen) {
	label, title, _ := strings.Cut(s.prose, ": ")
	a.want(a.armOf(label).Name == arm.Name, "%q does not begin with %s", s.prose, arm.Name)
	a.checkHaveStatus(capture(`; ([^;]*) (?:is|are) invalid`, title), result.StatusInvalid)

	const quantity = `((?:[≥≤] )?\d[\d,.]*(?: µs| ms| s|/s))(?:\W|$)`
	longest := capture(`Longest outage in .*?`+quantity, s.numbers)
	quantities := captures(quantity, title+" "+strings.Replace(s.numbers, longest, "", 1))
	a.want(len(quantities) > 0, "%q has no value", s.prose)
	for _, text := range quantities {
		p := parsePrinted(text)
		shown := func(v result.Value) bool {
			return (p.rounds(v.Value) && p.bound == v.Bound) || (v.UndisturbedDiffers() && p.rounds(v.Undisturbed))
		}
		a.want(slices.ContainsFunc(arm.Values, shown), "%q is not a value of %s", text, arm.Name)
	}

	if v, ok := arm.Value(metric.Outage, faultkind.LeaderKill); ok {
		a.want(parsePrinted(longest).rounds(slices.Max(v.PerRun)), "%q is not the longest of %v", longest, v.PerRun)
	}
}

func (a *agreement) armRows(cells [][]string) (rows []armRow) {
	for _, row := range cells[1:] {
		named := map[string]string{}
		for i, column := range cells[0] {
			named[column] = row[i]
		}
		if strings.HasSuffix(row[0], "undisturbed") {
			rows[len(rows)-1].undisturbed = named
		} else {
			rows = append(rows, armRow{arm: a.armOf(row[0]), cells: named})
		}
	}
	a.want(len(rows) == len(a.Arms), "got %d rows, want %d", len(rows), len(a.Arms))
	return rows
}

// checkRatio checks the ratio and the outcome of a row, as the caption explains them.
func (a *agreement) checkRatio(row armRow, rows []armRow, caption string) {
	cell := row.cells["ratio"]
	outcome := row.cells["outcome"]
	if row.arm.Status != result.StatusOK {
		a.want(outcome == string(row.arm.Status), "%s: got the outcome %q, want %s", row.arm.Name, outcome, row.arm.Status)
	}
	if cell == "" || cell == "1" {
		return
	}

	network := func(r armRow) string { return capture(`(rtt=\w+)`, r.arm.Name) }
	i := slices.IndexFunc(rows, func(r armRow) bool { return r.cells["ratio"] == "1" && network(r) == network(row) })
	if !a.want(i >= 0, "%s has a ratio without a reference", row.arm.Name) {
		return
	}

	column := capture(`Ratio of the (.*?): `, caption)
	key := a.keyOf(column, caption)
	dividend, divisor := row, rows[i]
	if r, _ := a.table.Ratio(key.Name, key.At, divisor.arm.Name, dividend.arm.Name); row.arm.Status == result.StatusOK {
		a.want(outcome == r.Outcome, "%s: got the outcome %q, want %q", row.arm.Name, outcome, r.Outcome)
	}

	if strings.Contains(caption, "÷ row") {
		dividend, divisor = divisor, dividend
	}
	r, _ := a.table.Ratio(key.Name, key.At, divisor.arm.Name, dividend.arm.Name)
	a.wantRatio(cell, r)
	a.wantQuotient(cell, dividend.cells[column], divisor.cells[column])
}

// The forms of a title or a lead; see package answer.
var (
	lowerForm        = regexp.MustCompile(`^(With .*?, )?(.+) beats (.+), whose (.+) is (.+) times as high$`)
	higherForm       = regexp.MustCompile(`^(With .*?, )?(.+) beats (.+), with (.+) times the (.+)$`)
	tradeOffForm     = regexp.MustCompile(`^(.+) wins in (.+)$`)
	equalForm        = regexp.MustCompile(`^(.+) are equal within 10% in (.+)$`)
	inconclusiveForm = regexp.MustCompile(`^(.*)[Mm]ore (?:run|trial)s are needed to compare the (.+?) of (.+)$`)
	chanceForm       = regexp.MustCompile(`^(.*)[Tt]he difference in (.+) between (.+) may be chance, given \d+ \w+$`)
	statusForm       = regexp.MustCompile(`^(.+) (did not carry the load|is invalid|are invalid)(?: \(.*\))?$`)
	qualifierForm    = regexp.MustCompile(` on a busy host.*| \(only bounds were measured\)`)
	noClaimForm      = regexp.MustCompile(` cannot be compared$|^\d settings compared by `)
)

// checkClause checks a claim of a title or a lead.
func (a *agreement) checkClause(clause, caption string, rows []armRow) {
	clause = qualifierForm.ReplaceAllString(clause, "") // TestTitleQualifiesItsValues checks it
	if m := lowerForm.FindStringSubmatch(clause); m != nil {
		a.checkWin(a.armOf(m[1]+m[2]), a.armOf(m[1]+m[3]), m[4], m[5], caption, rows)
	} else if m := higherForm.FindStringSubmatch(clause); m != nil {
		a.checkWin(a.armOf(m[1]+m[2]), a.armOf(m[1]+m[3]), m[5], m[4], caption, rows)
	} else if m := tradeOffForm.FindStringSubmatch(clause); m != nil {
		a.checkTradeOff(m[1], a.keyOf(m[2], caption))
	} else if m := equalForm.FindStringSubmatch(clause); m != nil {
		a.checkOutcome(m[1], a.keyOf(m[2], caption), stats.Equivalent)
	} else if m := inconclusiveForm.FindStringSubmatch(clause); m != nil {
		a.checkOutcome(m[1]+m[3], a.keyOf(m[2], caption), stats.Inconclusive)
	} else if m := chanceForm.FindStringSubmatch(clause); m != nil {
		a.checkOutcome(m[1]+m[3], a.keyOf(m[2], caption), stats.Worse)
	} else if m := statusForm.FindStringSubmatch(clause); m != nil && strings.HasSuffix(m[2], "invalid") {
		a.checkHaveStatus(m[1], result.StatusInvalid)
	} else if m != nil {
		a.checkHaveStatus(m[1], result.StatusOverloaded)
	} else if clause == "No setting carried the load" {
		a.checkHaveStatus(fmt.Sprint(len(a.Arms), " settings"), result.StatusOverloaded)
	} else {
		a.want(noClaimForm.MatchString(clause), "%q has none of the fixed forms", clause)
	}
}

// checkWin checks the claim that an arm beats another by a factor.
func (a *agreement) checkWin(winner, loser result.TableArm, column, factor, caption string, rows []armRow) {
	key := a.keyOf(column, caption)
	r, _ := a.table.Ratio(key.Name, key.At, winner.Name, loser.Name)
	factor = strings.TrimPrefix(strings.TrimPrefix(factor, "at least "), "at most ")
	a.want(r.Outcome == string(stats.Worse) && parsePrinted(factor).rounds(max(r.Ratio, 1/r.Ratio)),
		"got that %s beats %s by %s in %s, but the table has %+v", winner.Name, loser.Name, factor, key, r)

	cells := map[string]string{}
	for _, row := range rows {
		cells[row.arm.Name] = row.cells[column]
	}
	if key.HigherIsBetter() {
		a.wantQuotient(factor, cells[winner.Name], cells[loser.Name])
	} else {
		a.wantQuotient(factor, cells[loser.Name], cells[winner.Name])
	}
}

// checkTradeOff checks that an arm with the given settings is better than another arm.
func (a *agreement) checkTradeOff(label string, key analysis.Key) {
	settings := wordPattern.FindAllString(strings.ToLower(label), -1)
	wins := func(r result.Ratio) bool {
		if r.Outcome == string(stats.Worse) {
			r = r.Inverse()
		}
		lacks := func(setting string) bool { return !strings.Contains(r.To, setting) }
		return r.Metric == key.Name && r.At == key.At && r.Outcome == string(stats.Better) &&
			!slices.ContainsFunc(settings, lacks)
	}
	a.want(slices.ContainsFunc(a.table.Ratios, wins), "got that %s wins in %s, but no ratio says so", label, key)
}

// listedArms returns the arms of a list, or only their number if the list is a count such as "4 settings".
func (a *agreement) listedArms(list string) (arms []result.TableArm, n int) {
	if count := capture(`(\d) (?:settings|arms)`, list); count != "" {
		return nil, int(count[0] - '0')
	}
	labels := captures(`“(.*?)”`, list)
	if labels == nil {
		arms = a.armsIn(list)
	}
	for _, label := range labels {
		arms = append(arms, a.armOf(label))
	}
	a.want(len(arms) > 0, "%q names no arm", list)
	return arms, len(arms)
}

// checkOutcome checks that one of the listed arms has the outcome with each of the others.
func (a *agreement) checkOutcome(list string, key analysis.Key, outcome stats.Outcome) {
	arms, n := a.listedArms(list)
	if arms == nil {
		arms = a.table.Arms
	}
	found := slices.ContainsFunc(arms, func(best result.TableArm) bool {
		others := 0
		for _, arm := range arms {
			if r, _ := a.table.Ratio(key.Name, key.At, best.Name, arm.Name); r.Outcome == string(outcome) {
				others++
			}
		}
		return others >= n-1
	})
	a.want(found && n > 1, "got that %s are %s in %s, but the table has other outcomes", list, outcome, key)
}

// checkHaveStatus checks that exactly the listed arms have a status.
func (a *agreement) checkHaveStatus(list string, status result.Status) {
	arms, n := a.listedArms(list)
	other := func(arm result.TableArm) bool { return arm.Status != status }
	want := slices.DeleteFunc(slices.Clone(a.table.Arms), other)
	a.want(n == len(want) && !slices.ContainsFunc(arms, other), "got that %s are %s, want %d arms",
		list, status, len(want))
}
