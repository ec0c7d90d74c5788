package page

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/reports/format"
	show "github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/stat"
)

// Row is the published result for one combination of server, configuration and fault kind.
type Row struct {
	Server  string `json:"server"`            // the product's name
	Version string `json:"version"`           // the server's version
	Tuned   bool   `json:"tuned,omitempty"`   // the failure-detection timeout was overridden
	Short   bool   `json:"short,omitempty"`   // the overridden timeout was league.ShortElection
	Shipped bool   `json:"shipped,omitempty"` // the server used its default durability settings
	Fault   string `json:"fault"`
	Planned int    `json:"planned"` // number of planned trials
	// WaitsMs holds the longest time without an acknowledgement in each trial. Endless lists the trials, numbered from 1,
	// whose outage lasted until the fault was healed or never ended, and so is a lower bound.
	WaitsMs []float64 `json:"waits_ms"`
	Endless []int     `json:"endless,omitempty"`
	Acked   int64     `json:"acked"` // acknowledged writes
	Lost    int64     `json:"lost"`  // acknowledged writes missing at the end
	// Unsure means that not all acknowledged writes could be checked.
	Unsure bool `json:"unsure,omitempty"`
	// Void is the reason why the outages are invalid, or "". Notes lists the failed validity checks of the benchmark.
	Void    string    `json:"void,omitempty"`
	Notes   []string  `json:"notes,omitempty"`
	Started time.Time `json:"started"`
	Build   string    `json:"build"` // raftmark's version or commit
	Machine Machine   `json:"machine"`
	// Method is the methodology version (see league.Method); 0 means version 1.
	Method int `json:"method,omitempty"`
	// Conditions holds the publisher's free-form notes about the measurement, such as other load on the host.
	Conditions string `json:"conditions,omitempty"`
}

// Machine describes the host on which all processes of a row ran.
type Machine struct {
	System     string `json:"system"`
	Processors int    `json:"processors"`
	Model      string `json:"model"`
	Memory     uint64 `json:"memory_bytes"`
	Filesystem string `json:"filesystem"`
	Virtual    bool   `json:"virtual,omitempty"`
}

// String returns a description for use in a sentence.
func (m Machine) String() string {
	text := fmt.Sprintf("%d processors (%s), %.0f GiB of memory, %s on %s", m.Processors, m.Model,
		float64(m.Memory)/(1<<30), m.System, m.Filesystem)
	if m.Virtual {
		text += ", virtual"
	}
	return text
}

// settings identifies a server configuration: its timeout and durability settings.
type settings int

const (
	byDefault settings = iota
	tuned
	short
	shipped
)

func settingsOf(c league.Cell) settings {
	switch {
	case c.Shipped:
		return shipped
	case c.Tuned && c.Short:
		return short
	case c.Tuned:
		return tuned
	}
	return byDefault
}

func (r *Row) settings() settings {
	return settingsOf(league.Cell{Tuned: r.Tuned, Short: r.Short, Shipped: r.Shipped})
}

// has reports whether a row has these settings.
func (s settings) has(r *Row) bool { return r.settings() == s }

// text returns the display name of the settings. timeout is the server's failure-detection timeout when tuned.
func (s settings) text(timeout time.Duration) string {
	return [...]string{
		byDefault: "default timeout", tuned: show.Timeout(timeout) + " timeout",
		short: show.Timeout(league.ShortElection) + " timeout", shipped: "as shipped",
	}[s]
}

// settings returns the display name of a row's settings.
func (l *League) settings(r *Row) string { return r.settings().text(l.timeout(r.Server)) }

// is reports whether the row matches the server, settings and fault kind.
func (r *Row) is(server string, s settings, kind string) bool {
	return r.Server == server && s.has(r) && r.Fault == kind
}

func (r *Row) method() int { return max(1, r.Method) }

// sample returns the outages in ascending order, with the censored ones (see Row.Endless) last.
func (r *Row) sample() stat.Sample {
	order := make([]int, len(r.WaitsMs))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Or(endless(r, a)-endless(r, b), cmp.Compare(r.WaitsMs[a], r.WaitsMs[b]))
	})
	waits := make(stat.Sample, len(order))
	for i, at := range order {
		waits[i] = r.WaitsMs[at]
	}
	return waits
}

func endless(r *Row, at int) int {
	if slices.Contains(r.Endless, at+1) {
		return 1
	}
	return 0
}

// valid reports whether the row has valid outages.
func (r *Row) valid() bool { return r.Void == "" && len(r.WaitsMs) > 0 }

// median returns the median outage of the recorded trials.
func (r *Row) median() float64 { return r.sample().OrderStatistic(.5) }

// wait formats the median outage. It is shown as a lower bound if at least half of the outages were censored.
func (r *Row) wait() string { return r.bounded(len(r.WaitsMs)/2, r.median()) }

// bounded formats an outage, and shows it as a lower bound if it is censored. place is the outage's index in the sorted
// sample, rounded up.
func (r *Row) bounded(place int, ms float64) string {
	text := format.Duration(1e3 * ms)
	if place >= len(r.WaitsMs)-len(r.Endless) {
		return "> " + text
	}
	return text
}

// span formats the minimum and maximum outage.
func (r *Row) span() string {
	waits := r.sample()
	last := len(waits) - 1
	return r.bounded(0, waits[0]) + " to " + r.bounded(last, waits[last])
}

// interval formats the 95% confidence interval of the median. It returns "" if there are fewer than six trials, the
// minimum for a finite interval.
func (r *Row) interval() string {
	waits := r.sample()
	low, high, ok := waits.Interval(.5)
	if !ok {
		return ""
	}
	return r.bounded(slices.Index(waits, low), low) + " to " + r.bounded(slices.Index(waits, high), high)
}

// of returns the description of a server, or a placeholder if the server is no longer part of the comparison.
func (l *League) of(server string) product.Product {
	for _, p := range l.products {
		if p.Name == server {
			return p
		}
	}
	return product.Product{Name: server, Title: server}
}
