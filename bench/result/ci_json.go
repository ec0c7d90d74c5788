package result

import (
	"errors"
	"fmt"
	"strings"
)

// The files for CI actions that track benchmarks over commits. github-action-benchmark reads them as
// customSmallerIsBetter and customBiggerIsBetter.
const (
	SmallerIsBetterFile = "ci-smaller-is-better.json"
	BiggerIsBetterFile  = "ci-bigger-is-better.json"
)

// ciEntry is an entry of a CI file. The format has no null, so a value whose sample is too small is omitted.
type ciEntry struct {
	Name  string  `json:"name"`
	Unit  string  `json:"unit"`
	Value float64 `json:"value"`
	Extra string  `json:"extra,omitempty"`
}

// ciEntries are the entries of both files.
type ciEntries struct{ smaller, bigger []ciEntry }

func (c *ciEntries) less(name, unit string, value *float64, n int64) {
	if value != nil {
		c.smaller = append(c.smaller, ciEntry{Name: name, Unit: unit, Value: *value, Extra: fmt.Sprintf("n=%d", n)})
	}
}

func (c *ciEntries) more(name, unit string, value float64) {
	c.bigger = append(c.bigger, ciEntry{Name: name, Unit: unit, Value: value})
}

// ciEntriesOf lists the metrics to track. It includes rates only for closed loops and searches, because the rate of an
// open loop is an input.
func ciEntriesOf(s Summary) ciEntries {
	var c ciEntries
	for i := range s.Arms {
		arm := &s.Arms[i]
		if steady := arm.Steady; steady != nil {
			c.less(arm.Name+" / response p50", "us", steady.ResponseUs.P50, int64(steady.ResponseUs.N))
			c.less(arm.Name+" / response p99", "us", steady.ResponseUs.P99, int64(steady.ResponseUs.N))
		}
		for _, p := range arm.Closed {
			at := fmt.Sprintf("%s / %d proposers, %d B", arm.Name, p.Proposers, p.PayloadBytes)
			c.more(at+" / rate", "op/s", p.PerS)
			if p.N == 0 {
				continue // nothing was committed
			}
			c.less(at+" / service p50", "us", &p.P50Us, p.N)
			c.less(at+" / service p99", "us", p.P99Us, p.N)
		}
		if arm.Saturation != nil {
			c.more(arm.Name+" / highest rate", "op/s", arm.Saturation.MaxPerS)
		}
		for _, f := range arm.Faults {
			at := arm.Name + " / " + f.Kind
			c.less(at+" / outage p50", "ms", f.OutageMs.P50, int64(f.OutageMs.N))
			c.less(at+" / outage p95", "ms", f.OutageMs.P95, int64(f.OutageMs.N))
			c.less(at+" / leaderless p50", "ms", f.LeaderlessMs.P50, int64(f.LeaderlessMs.N))
		}
	}
	return c
}

// Both files always have an entry about the validity of the result. Consumers treat an empty list as a broken file, and
// missing measurements as a pass.
const (
	ciFaults     = "faults of the measurement"
	ciHolds      = "the measurement holds"
	ciReasonsMax = 10 // reasons listed in the entry's text
)

// judge adds the verdict. For a consumer that compares by ratio, an invalid result is then infinitely worse than a
// valid one.
func (c *ciEntries) judge(s Summary) {
	if s.Verdict == VerdictOK {
		c.smaller = append(c.smaller, ciEntry{Name: ciFaults, Unit: "faults"})
		c.bigger = append(c.bigger, ciEntry{Name: ciHolds, Unit: "yes", Value: 1})
		return
	}
	var reasons []string
	for _, f := range s.Findings {
		if f.Severity.Fails() {
			reasons = append(reasons, f.Arm+": "+f.String())
		}
	}
	n := max(1, len(reasons))
	if more := len(reasons) - ciReasonsMax; more > 0 {
		reasons = append(reasons[:ciReasonsMax], fmt.Sprintf("and %d more", more))
	}
	why := string(s.Verdict)
	if len(reasons) > 0 {
		why += ": " + strings.Join(reasons, "; ")
	}
	c.smaller = append(c.smaller, ciEntry{Name: ciFaults, Unit: "faults", Value: float64(n), Extra: why})
	c.bigger = append(c.bigger, ciEntry{Name: ciHolds, Unit: "yes", Extra: why})
}

// writeCI writes both files. Unless the verdict is ok, they contain only the reasons, because a CI action would plot
// any measurements.
func (w *Writer) writeCI(s Summary) error {
	var c ciEntries
	if s.Verdict == VerdictOK {
		c = ciEntriesOf(s)
	}
	c.judge(s)
	return errors.Join(w.writeJSON(SmallerIsBetterFile, c.smaller), w.writeJSON(BiggerIsBetterFile, c.bigger))
}
