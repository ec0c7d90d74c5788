package result

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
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

	bound    bool   // a busy host makes the value only a bound
	workload string // see Arm.Workload
}

// Texts of an entry. Workflows search for ciInconclusive, which begins the text.
const (
	ciBound        = "only a bound: the host was busy"
	ciCoarse       = "only an upper bound: the load is too sparse"
	ciFlattered    = "may be too good"
	ciInconclusive = "inconclusive"
)

// ciEntries are the entries of both files.
type ciEntries struct {
	smaller, bigger []ciEntry
	disturbed       bool     // the values that are being added are only bounds
	arm             *Arm     // the arm that is being added, if any
	unconfirmed     []string // the reason for each entry that a busy host left without a value
}

// add appends an entry to the smaller-is-better or bigger-is-better list. It omits a secondary metric whose value is 0,
// because CI actions compare values by ratio.
func (c *ciEntries) add(name string, m metric.Metric, value *float64, n int64) {
	if value == nil || (m.Secondary && *value == 0) {
		return
	}

	entry := ciEntry{Name: name, Unit: string(m.Unit), Value: *value}
	if c.arm != nil {
		entry.workload = c.arm.Workload
		if warning, ok := c.arm.Flattered(m.Name); ok {
			entry.Extra = ciFlattered + " [" + string(warning.Code) + "]"
			entry.bound = true
		}
	}
	if m.Unit == metric.PerSecond {
		entry.Unit = "op/s"
	}
	if c.disturbed && m.Timed() {
		entry.Extra = ciBound
		entry.bound = true
	}
	if m.HigherIsBetter {
		c.bigger = append(c.bigger, entry)
	} else {
		entry.Extra = strings.TrimSuffix(fmt.Sprintf("n=%d; %s", n, entry.Extra), "; ")
		c.smaller = append(c.smaller, entry)
	}
}

// addBounded is like add for a time in milliseconds that may have a lower bound. It marks a coarse value. That is not
// inconclusive, because the same load gives the same kind of bound for each commit.
func (c *ciEntries) addBounded(name string, m metric.Metric, low, value *float64, n int64) {
	added := len(c.smaller)
	c.add(name, m, value, n)
	if len(c.smaller) > added && outage.CoarseStatistic(low, value) {
		c.smaller[added].Extra += fmt.Sprintf("; %s (at least %.0f ms)", ciCoarse, math.Floor(*low))
	}
}

// record adds the tracked metrics of a record with sample size n.
func (c *ciEntries) record(at string, fields []metric.Field, record any, n int64) {
	for _, f := range fields {
		if v, ok := f.Value(record); ok && f.CI != "" {
			sample := n
			if q, ok := f.Pointer(record).(*Quantiles); ok {
				sample = int64(q.N)
			}
			c.add(at+" / "+f.CI, f.Metric, &v, sample)
		}
	}
}

// medians adds the tracked metrics of a source as medians over runs. byPath has the median of each struct field.
func (c *ciEntries) medians(at string, source metric.Source, byPath map[string]Median) {
	for _, f := range source.Fields() {
		if m := byPath[f.Path]; f.CI != "" {
			c.add(at+" / "+f.CI, f.Metric, m.Median, int64(m.N))
		}
	}
}

// ciEntriesOf lists the metrics to track. The format has no inconclusive outcome, so the values cover all of the time:
// an action then never passes on the undisturbed part alone. An entry's text has the value of that part.
func (w *Writer) ciEntriesOf(s Summary) ciEntries {
	var whole, undisturbedArms []Arm
	for i := range s.Arms {
		arm := s.Arms[i].Whole()
		arm.Steady = arm.Steady.boundedBy(arm.SteadyRuns)
		arm.Exchange = arm.Exchange.whole(arm.Name, w.exchange)
		whole = append(whole, arm)
		undisturbedArms = append(undisturbedArms, s.Arms[i].Undisturbed())
	}

	c := ciEntriesOfArms(whole)
	for i := range s.Arms {
		c.boundKnee(&s.Arms[i])
	}

	undisturbed := ciEntriesOfArms(undisturbedArms)
	noteUndisturbed(c.smaller, undisturbed.smaller)
	noteUndisturbed(c.bigger, undisturbed.bigger)
	noteWorkloads(c.smaller)
	noteWorkloads(c.bigger)
	c.elections(w.elections)
	return c
}

// noteWorkloads ends the text of each entry with the name of its workload. An entry's own name does not tell it apart
// from the same scenario under another workload.
func noteWorkloads(entries []ciEntry) {
	for i, e := range entries {
		if e.workload != "" {
			entries[i].Extra = strings.TrimPrefix(e.Extra+"; workload "+e.workload, "; ")
		}
	}
}

// noteUndisturbed adds the value of the undisturbed time to each entry that has another one. It marks an entry as
// inconclusive if the two diverge, or if it is only a bound.
func noteUndisturbed(entries, undisturbed []ciEntry) {
	values := map[string]float64{}
	for _, e := range undisturbed {
		values[e.Name] = e.Value
	}

	for i, e := range entries {
		v, ok := values[e.Name]
		if ok && v != e.Value {
			entries[i].Extra = strings.TrimPrefix(fmt.Sprintf("%s; %.7g %s in the undisturbed time", e.Extra, v, e.Unit), "; ")
		}
		if e.bound || (ok && finding.Diverge(e.Value, v)) {
			entries[i].Extra = ciInconclusive + "; " + entries[i].Extra
		}
	}
}

func ciEntriesOfArms(arms []Arm) ciEntries {
	var c ciEntries
	for i := range arms {
		arm := &arms[i]
		c.arm = arm
		if steady := arm.Steady; steady != nil {
			c.disturbed = steady.Disturbed
			c.record(arm.Name, metric.Steady.Fields(), steady, int64(steady.ResponseUs.N))
		}

		for _, p := range arm.Closed {
			c.disturbed = p.Disturbed
			c.record(fmt.Sprintf("%s / %d proposers, %d B", arm.Name, p.Proposers, p.PayloadBytes), p.measured(), &p, p.N)
		}

		for _, p := range arm.Open {
			c.disturbed = p.Disturbed
			c.record(fmt.Sprintf("%s / open loop, %.0f op/s", arm.Name, p.OfferedPerS), metric.Open.Fields(), &p, int64(p.N))
		}

		c.disturbed = false
		c.saturation(arm)
		c.exchange(arm)
		c.steps(arm)

		for _, fault := range arm.Faults {
			c.disturbed = fault.Disturbed
			for _, f := range metric.Fault.Fields() {
				name, q := arm.Name+" / "+fault.Kind+" / "+f.CI, fault.quantiles(f)
				low := fault.LowerBounds(f.Name)
				c.addBounded(name+" p50", f.Metric, low.P50, q.P50, int64(q.N))
				c.addBounded(name+" p95", f.Metric, low.P95, q.P95, int64(q.N))
			}
		}
	}

	c.disturbed = false
	c.arm = nil
	return c
}

// Both files always have an entry that states whether the result is valid. CI actions treat an empty list as a corrupt
// file, and missing measurements as a pass.
const (
	ciFaults     = "faults of the measurement"
	ciHolds      = "the measurement holds"
	ciReasonsMax = 10 // maximum number of reasons in the entry's text
)

// judge adds the validity entries. Their values are chosen so that a comparison by ratio rates an invalid or
// unverified result as infinitely worse than a valid one. So is a result that lacks an entry because of a busy host.
func (c *ciEntries) judge(s Summary) {
	if s.Verdict == VerdictOK && !s.Unverified() && len(c.unconfirmed) == 0 {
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

	why := string(s.Verdict)
	if s.Verdict == VerdictOK && s.Unverified() {
		why = "not fully verified"
	} else if s.Verdict == VerdictOK {
		why = ciInconclusive
	}
	if len(reasons) > 0 {
		why += ": " + strings.Join(reasons, "; ")
	}

	c.smaller = append(c.smaller, ciEntry{Name: ciFaults, Unit: "faults", Value: float64(n), Extra: why})
	c.bigger = append(c.bigger, ciEntry{Name: ciHolds, Unit: "yes", Extra: why})
}

// writeCI writes both CI files. If the verdict is not ok, it writes only the validity entries, so that a CI action does
// not plot invalid measurements.
func (w *Writer) writeCI(s Summary) error {
	var c ciEntries
	if s.Verdict == VerdictOK {
		c = w.ciEntriesOf(s)
	}
	c.judge(s)
	return errors.Join(w.writeJSON(SmallerIsBetterFile, c.smaller), w.writeJSON(BiggerIsBetterFile, c.bigger))
}
