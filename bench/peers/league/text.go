package league

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/probeview"
)

// Text returns all that the league has recorded, with a paragraph for each row and each probe.
func (l *League) Text() string {
	var lines []string
	for _, r := range l.Rows {
		lines = append(lines, r.Name())
		for _, line := range r.details() {
			lines = append(lines, "  "+line)
		}
		lines = append(lines, "")
	}

	for _, p := range l.Probes {
		lines = append(lines, probeview.Headline(p))
		for _, line := range probeDetails(p) {
			lines = append(lines, "  "+line)
		}
		lines = append(lines, "")
	}

	for _, name := range slices.Sorted(maps.Keys(l.Missing)) {
		lines = append(lines, fmt.Sprintf("%s was not measured: %s", name, l.Missing[name]))
	}
	for _, r := range l.Unsafe() {
		lines = append(lines, fmt.Sprintf("UNSAFE: %s: %s", r.Name(), r.writes()))
	}

	var text strings.Builder
	for _, line := range lines {
		fmt.Fprintln(&text, format.Printable(line))
	}
	return text.String()
}

// Name identifies the row. Rows of different methods are not comparable.
func (r Row) Name() string {
	return fmt.Sprintf("%s %s, %s settings, %s (method %d)", r.Server, r.Version, r.settings(), r.Fault, r.method())
}

func (r Row) details() []string {
	outages := make([]string, len(r.OutagesMs))
	for i, ms := range r.OutagesMs {
		outages[i] = format.Milliseconds(ms)
		if slices.Contains(r.Censored, i+1) {
			outages[i] = "> " + outages[i]
		}
	}

	lines := []string{
		fmt.Sprintf("outages in %d of %d trials: %s", len(outages), r.Planned, strings.Join(outages, ", ")),
		r.writes(),
		fmt.Sprintf("measured on %s by raftmark %s on %s", r.Started.Format(time.DateOnly), r.Build, r.Host),
	}
	if r.Conditions != "" {
		lines = append(lines, r.Conditions)
	}
	if r.Invalid != "" {
		lines = append(lines, "INVALID: "+r.Invalid)
	}
	for _, warning := range r.Warnings {
		lines = append(lines, "warning: "+warning)
	}
	return lines
}

func probeDetails(p *proberecord.Probe) []string {
	lines := strings.Split(strings.TrimSpace(probeview.Paths(p).Text()), "\n")
	for _, fact := range probeview.Facts(p) {
		lines = append(lines, fact.Name+": "+fact.Value)
	}
	lines = append(lines, probeview.Notes(p)...)
	return append(lines, fmt.Sprintf("probed on %s in %.0f s on %s", p.Started.Format(time.DateOnly), p.TookS, p.Host))
}

func (r Row) writes() string {
	text := fmt.Sprintf("lost %d of %d acknowledged writes", r.Lost, r.Acked)
	if r.Unsure {
		text += ", but not all could be checked"
	}
	return text
}

// String describes the host in a sentence.
func (h Host) String() string {
	text := fmt.Sprintf("%d processors (%s), %s of memory, %s on %s", h.Processors, h.Model,
		format.Bytes(float64(h.MemoryBytes)), h.System, h.Filesystem)
	if h.Virtual {
		text += ", virtual"
	}
	return text
}
