package page

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/peers/league/product"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// Row is one server with its settings under one fault: what is published of a cell.
type Row struct {
	Server  string `json:"server"`            // the name of its product
	Version string `json:"version"`           // of its programs
	Tuned   bool   `json:"tuned,omitempty"`   // the league set its failure-detection timeout
	Short   bool   `json:"short,omitempty"`   // with Tuned: to league.ShortElection
	Shipped bool   `json:"shipped,omitempty"` // the server's durability settings were not hardened
	Fault   string `json:"fault"`
	Planned int    `json:"planned"` // trials
	// WaitsMs is the longest time without an acknowledgement in each trial. Endless are the trials, from 1, in which it
	// ended only when the fault was undone, or not at all.
	WaitsMs []float64 `json:"waits_ms"`
	Endless []int     `json:"endless,omitempty"`
	Acked   int64     `json:"acked"` // writes
	Lost    int64     `json:"lost"`  // of them, at the end
	// Unsure says that not all of them could be looked for.
	Unsure bool `json:"unsure,omitempty"`
	// Void is the reason why the outages are invalid, or "". Notes lists the benchmark's own reasons.
	Void    string    `json:"void,omitempty"`
	Notes   []string  `json:"notes,omitempty"`
	Started time.Time `json:"started"`
	Build   string    `json:"build"` // of raftmark
	Machine Machine   `json:"machine"`
	// Method is the league.Method that measured the row; 0 stands for 1.
	Method int `json:"method,omitempty"`
	// Conditions are sentences that the publisher adds about the measurement, such as other work on the host.
	Conditions string `json:"conditions,omitempty"`
}

// Machine is what all processes of a row shared.
type Machine struct {
	System     string `json:"system"`
	Processors int    `json:"processors"`
	Model      string `json:"model"`
	Memory     uint64 `json:"memory_bytes"`
	Filesystem string `json:"filesystem"`
	Virtual    bool   `json:"virtual,omitempty"`
}

// String says it in a clause.
func (m Machine) String() string {
	text := fmt.Sprintf("%d processors (%s), %.0f GiB of memory, %s on %s", m.Processors, m.Model,
		float64(m.Memory)/(1<<30), m.System, m.Filesystem)
	if m.Virtual {
		text += ", virtual"
	}
	return text
}

// settings are those of a cell or a row.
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

// text names the settings, given the server's timeout in the tuned rows.
func (s settings) text(timeout time.Duration) string {
	return [...]string{
		byDefault: "default timeout", tuned: seconds(timeout) + " timeout",
		short: seconds(league.ShortElection) + " timeout", shipped: "as shipped",
	}[s]
}

// settings names the settings of a row.
func (l *League) settings(r *Row) string { return r.settings().text(l.timeout(r.Server)) }

// is reports whether the row belongs to a server, with its settings, under a fault.
func (r *Row) is(server string, s settings, kind string) bool {
	return r.Server == server && s.has(r) && r.Fault == kind
}

func (r *Row) method() int { return max(1, r.Method) }

// sample is the waits from the shortest to the longest; the endless ones are at its end.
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

// holds reports whether the row has valid outages.
func (r *Row) valid() bool { return r.Void == "" && len(r.WaitsMs) > 0 }

// median is that of the trials there are.
func (r *Row) median() float64 { return r.sample().OrderStatistic(.5) }

// wait writes the median, as a bound when half of the trials were endless.
func (r *Row) wait() string { return r.bounded(len(r.WaitsMs)/2, r.median()) }

// bounded writes a wait of the sample; place is where it, or the higher of the two that it is between, stands.
func (r *Row) bounded(place int, ms float64) string {
	text := table.Duration(1e3 * ms)
	if place >= len(r.WaitsMs)-len(r.Endless) {
		return "> " + text
	}
	return text
}

// span writes the shortest and the longest wait.
func (r *Row) span() string {
	waits := r.sample()
	last := len(waits) - 1
	return r.bounded(0, waits[0]) + " to " + r.bounded(last, waits[last])
}

// interval writes where the true median is with 95 %; "" of fewer than six trials (rule R9).
func (r *Row) interval() string {
	waits := r.sample()
	low, high, ok := waits.Interval(.5)
	if !ok {
		return ""
	}
	return r.bounded(slices.Index(waits, low), low) + " to " + r.bounded(slices.Index(waits, high), high)
}

// of returns the product of a row; of one that is no more, what is known.
func (l *League) of(server string) product.Product {
	for _, p := range l.products {
		if p.Name == server {
			return p
		}
	}
	return product.Product{Name: server, Title: server}
}
