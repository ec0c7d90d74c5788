package result

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// The files for CI actions that track benchmarks over commits. github-action-benchmark reads them as
// customSmallerIsBetter and customBiggerIsBetter.
const (
	SmallerIsBetterFile = "ci-smaller-is-better.json"
	BiggerIsBetterFile  = "ci-bigger-is-better.json"
)

// ciEntry is an entry of a CI file. The format has no null, so a value is omitted if its sample is too small.
type ciEntry struct {
	Name  string  `json:"name"`
	Unit  string  `json:"unit"`
	Value float64 `json:"value"`
	Extra string  `json:"extra,omitempty"`
}

// Texts of an entry. Workflows search for ciInconclusive, which begins the text.
const (
	ciFlattered    = "may be too good"
	ciInconclusive = "inconclusive"
)

// ciEntries are the entries of both files.
type ciEntries struct {
	smaller, bigger []ciEntry
	unconfirmed     []string // the reason for each value that does not cover the disturbed time
}

// WriteCI writes the two files for CI actions. t is the table of the result whose summary is s. Unless its status is
// ok, the files have only the thresholds and the validity entries, so that a CI action does not plot invalid
// measurements.
func (w *Writer) WriteCI(s Summary, t *Table) error {
	s = s.redacted(w.redactor)
	s.FillFindings()

	var c ciEntries
	if t.Status == StatusOK {
		for i := range s.Arms {
			c.addArm(&s.Arms[i], t.Arm(s.Arms[i].Name))
		}
		c.addElections(w.elections.arms)
	}
	c.addGate(t.Gate)
	c.judge(s, t.Status)
	return errors.Join(w.writeJSON(SmallerIsBetterFile, c.smaller), w.writeJSON(BiggerIsBetterFile, c.bigger))
}

// addArm adds the tracked values of an arm. The format has no inconclusive outcome, so an action must not pass on the
// undisturbed time alone. Only a knee can omit the disturbed time.
func (c *ciEntries) addArm(arm *Arm, values TableArm) {
	for _, v := range slices.Concat(values.Values, values.Details) {
		switch {
		case v.Entry.Name == "":
		case v.Definition().HigherIsBetter:
			c.bigger = append(c.bigger, ciEntryOf(arm, v))
		default:
			c.smaller = append(c.smaller, ciEntryOf(arm, v))
		}
	}

	if s := arm.Saturation; s != nil && s.whole().MaxPerS < s.MaxPerS {
		c.unconfirmed = append(c.unconfirmed, arm.Name+": the highest rate was sustained only in the undisturbed time")
	}
}

// ciEntryOf formats a value. A bound is inconclusive only if a busy host caused it: the same load gives the same kind
// of any other bound for each commit.
func ciEntryOf(arm *Arm, v Value) ciEntry {
	scale := v.Unit.InSecond() / v.Entry.Unit.InSecond()
	e := ciEntry{Name: arm.Name + " / " + v.Entry.Name, Unit: string(v.Entry.Unit), Value: v.Value / scale}
	if v.Unit == metric.PerSecond {
		e.Unit = "op/s"
	}

	var texts []string
	flattered := v.Series.Flattered != ""
	if flattered || v.Disturbed || (v.Undisturbed > 0 && finding.Diverge(v.Value, v.Undisturbed)) {
		texts = append(texts, ciInconclusive)
	}
	if !v.Definition().HigherIsBetter {
		texts = append(texts, fmt.Sprintf("n=%d", v.Entry.N))
	}
	if flattered {
		texts = append(texts, ciFlattered+" ["+v.Series.Flattered+"]")
	}

	switch low := v.Series.Quoted.Whole.Low / scale; {
	case v.Bound == AtLeast:
		texts = append(texts, "only a lower bound, because "+v.Cause.Reason())
	case v.Cause == BySparseLoad:
		texts = append(texts, fmt.Sprintf("only an upper bound, because %s (at least %d ms)", v.Cause.Reason(), int(low)))
	case v.Bound == AtMost:
		texts = append(texts, "only an upper bound, because "+v.Cause.Reason())
	}

	if v.Undisturbed > 0 {
		texts = append(texts, fmt.Sprintf("%.7g %s in the undisturbed time", v.Undisturbed/scale, e.Unit))
	}
	if arm.Workload != "" { // the name does not tell the entry apart from the same scenario under another workload
		texts = append(texts, "workload "+arm.Workload)
	}
	e.Extra = strings.Join(texts, "; ")
	return e
}

// addGate adds an entry for each check of the thresholds. As in [ciEntries.judge], a comparison by ratio rates any
// outcome but a pass as infinitely worse.
func (c *ciEntries) addGate(g *Gate) {
	if g == nil {
		return
	}

	for _, check := range g.Checks {
		e := ciEntry{Name: check.Arm + " / threshold " + check.Threshold, Unit: "passed"}
		if check.At != "" {
			e.Name += " / " + check.At
		}
		if check.Outcome == GatePassed {
			e.Value = 1
		}
		e.Extra = string(check.Outcome) + ": " + check.String()
		c.bigger = append(c.bigger, e)
	}
}

// addElections adds the times of a simulated election study, whose table has no values.
func (c *ciEntries) addElections(arms []ElectionArm) {
	for i := range arms {
		a := &arms[i]
		add := func(statistic string, ms *float64) {
			if ms != nil {
				c.smaller = append(c.smaller, ciEntry{
					Name:  a.Name + " / election time " + statistic,
					Unit:  string(metric.Millis),
					Value: *ms,
					Extra: fmt.Sprintf("n=%d", a.TimeMs.N),
				})
			}
		}
		add("p50", a.TimeMs.P50)
		add("p95", a.TimeMs.P95)
	}
}

// Both files always have an entry that states whether the result is valid. CI actions treat an empty list as a corrupt
// file, and missing measurements as a pass.
const (
	ciFaults     = "faults of the measurement"
	ciHolds      = "the measurement holds"
	ciReasonsMax = 10 // maximum number of reasons in the entry's text
)

// judge adds the validity entries. Their values are chosen so that a comparison by ratio rates an invalid or
// unverified result as infinitely worse than a valid one. So is a result with an unconfirmed value.
func (c *ciEntries) judge(s Summary, status Status) {
	if status == StatusOK && !s.Unverified() && len(c.unconfirmed) == 0 {
		c.smaller = append(c.smaller, ciEntry{Name: ciFaults, Unit: "faults"})
		c.bigger = append(c.bigger, ciEntry{Name: ciHolds, Unit: "yes", Value: 1})
		return
	}

	reasons := slices.Clone(c.unconfirmed)
	for _, f := range s.Findings {
		if f.Severity.Fails() || f.unverified() {
			reasons = append(reasons, f.Arm+": "+f.String())
		}
	}

	n := max(1, len(reasons))
	if more := len(reasons) - ciReasonsMax; more > 0 {
		reasons = append(reasons[:ciReasonsMax], fmt.Sprintf("and %d more", more))
	}

	why := string(status)
	if status == StatusOK && s.Unverified() {
		why = "not fully verified"
	} else if status == StatusOK {
		why = ciInconclusive
	}
	if len(reasons) > 0 {
		why += ": " + strings.Join(reasons, "; ")
	}

	c.smaller = append(c.smaller, ciEntry{Name: ciFaults, Unit: "faults", Value: float64(n), Extra: why})
	c.bigger = append(c.bigger, ciEntry{Name: ciHolds, Unit: "yes", Extra: why})
}

// redactCI writes the CI files of a stored result without secrets, and keeps their numbers. clean is its redacted
// summary, which replaces the stored reasons.
func (w *Writer) redactCI(stored *Result, clean Summary) error {
	r := Result{Manifest: stored.Manifest, Summary: clean}
	r.Summary.FillFindings()
	var c ciEntries
	c.judge(r.Summary, r.Status())
	reasons := c.smaller[0].Extra

	for _, name := range []string{SmallerIsBetterFile, BiggerIsBetterFile} {
		data, err := ReadFile(filepath.Join(stored.Dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}

		var entries []ciEntry
		if err := json.Unmarshal(data, &entries); err != nil {
			return &FileError{File: name, Err: err}
		}
		for i, e := range entries {
			entries[i].Extra = w.redactor.Text(e.Extra)
			if e.Name == ciFaults || e.Name == ciHolds {
				entries[i].Extra = cmp.Or(reasons, entries[i].Extra)
			}
		}
		if err := w.writeJSON(name, entries); err != nil {
			return err
		}
	}
	return nil
}
