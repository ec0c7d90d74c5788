package agent

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
)

// busy records the interference on a host, such as CPU steal and throttling, during a period.
type busy struct {
	lasted time.Duration
	hostinfo.Changes
	notes []string // Changes.Events as text, which all agent versions can send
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
	}, slices.Concat(b.notes, later.notes)}
}

// Facts describes the host and the interference on it since the first connection. If the host is a replacement pod, the
// interference on the deleted pods is included.
func (c *Client) Facts() (result.Host, error) {
	h, whole, err := c.facts()
	h.Notes = append(lines(whole.Findings()), whole.notes...)
	if c.warning != "" {
		h.Notes = append(h.Notes, c.warning)
	}
	return h, err
}

func (c *Client) facts() (h result.Host, whole busy, err error) {
	if err := c.call("host", nil, &h); err != nil {
		return h, whole, err
	}
	h.Name = c.host.Name
	h.Program = c.hello.Program
	e := &h.Environment
	whole = c.before.add(busy{time.Since(c.reached), hostinfo.Changes{
		StealPercent:     e.StealPercent,
		ThrottledPercent: e.ThrottledPercent,
	}, h.Notes})
	e.StealPercent = whole.StealPercent
	e.ThrottledPercent = whole.ThrottledPercent
	return h, whole, nil
}
