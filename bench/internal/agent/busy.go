package agent

import (
	"maps"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// busy records the interference on a host, such as CPU steal and throttling, during a period.
type busy struct {
	lasted time.Duration
	hostinfo.Changes
}

// add merges b with the period that follows it, weighting the percentages by duration.
func (b busy) add(later busy) busy {
	whole := max(b.lasted+later.lasted, 1)
	mean := func(before, after float64) float64 {
		return (before*float64(b.lasted) + after*float64(later.lasted)) / float64(whole)
	}
	return busy{whole, hostinfo.Changes{
		StealPercent:     mean(b.StealPercent, later.StealPercent),
		ThrottledPercent: mean(b.ThrottledPercent, later.ThrottledPercent),
		Events:           slices.Concat(b.Events, later.Events),
	}}
}

// Facts describes the host and the interference on it since the first connection. If the host is a replacement pod, the
// interference on the deleted pods is included.
func (c *Client) Facts() (Facts, error) {
	h, whole, err := c.facts()
	facts := Facts{Host: h}
	for _, reported := range slices.Concat(whole.Findings(), c.warnings) {
		values := finding.Values{}
		maps.Copy(values, reported.Values)
		values[finding.Host] = c.Name()

		f := result.NewFinding(reported.Code, 0, values)
		if f.Severity.Fails() { // a remote host's finding must not invalidate the result
			f.Severity = result.SeverityWarning
		}
		facts.Findings = append(facts.Findings, f)
		facts.Host.Notes = append(facts.Host.Notes, f.Line())
	}
	return facts, err
}

func (c *Client) facts() (h result.Host, whole busy, err error) {
	var reported Facts
	if err := c.call("host", nil, &reported); err != nil {
		return h, whole, err
	}

	h = reported.Host
	h.Name = c.host.Name
	h.Program = c.hello.Program
	e := &h.Environment
	whole = c.before.add(busy{time.Since(c.reached), hostinfo.Changes{
		StealPercent:     e.StealPercent,
		ThrottledPercent: e.ThrottledPercent,
		Events:           reported.Findings,
	}})
	e.StealPercent = whole.StealPercent
	e.ThrottledPercent = whole.ThrottledPercent
	return h, whole, nil
}
