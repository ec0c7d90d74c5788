package pebble

import (
	"fmt"
	"strings"
)

// figure describes one column of a result table.
type figure struct {
	key   string
	title string
	form  string
}

// timeFigures returns the latency and throughput columns, and costColumns the resource columns. There are four phases.
// A single writer appends one entry of 128 B at a time, and then 64 entries of 256 B, waiting for each append. In the
// paced phase, entries of 128 B arrive at random. In the pipelined phase, eight groups of 64 entries are always in
// flight.
func timeFigures() []figure {
	return []figure{
		{"small.p50", "128 B p50 µs", "%.0f"},
		{"small.sync", "of which sync", "%.0f"},
		{"small.p99", "p99", "%.0f"},
		{"batch.p50", "16 KiB p50 µs", "%.0f"},
		{"batch.sync", "of which sync", "%.0f"},
		{"batch.p99", "p99", "%.0f"},
		{"paced.p50", "paced p50 µs", "%.0f"},
		{"paced.p99", "p99", "%.0f"},
		{"pipeline.rate", "pipeline k entries/s", "%.0f"},
		{"pipeline.p50", "p50 µs", "%.0f"},
		{"pipeline.p99", "p99", "%.0f"},
	}
}

func costFigures() []figure {
	return []figure{
		{"small.cpu", "CPU µs per append, 128 B", "%.1f"},
		{"paced.cpu", "paced", "%.1f"},
		{"pipeline.cpu", "per entry, pipeline", "%.2f"},
		{"small.allocs", "allocations per append", "%.1f"},
		{"small.wal", "WAL bytes per byte, 128 B", "%.2f"},
		{"pipeline.wal", "pipeline", "%.2f"},
		{"pipeline.tables", "tables", "%.2f"},
		{"pipeline.syncs", "syncs per batch", "%.2f"},
		{"memory", "peak MiB", "%.0f"},
		{"open.took", "open ms", "%.0f"},
	}
}

// roundsMin is the minimum number of rounds for a difference to be marked as significant.
const roundsMin = 3

// samples holds the measurements of one arm, one per round.
type samples struct {
	arm    string
	rounds []sample
}

func (s samples) values(key string) []float64 {
	var values []float64
	for _, r := range s.rounds {
		values = append(values, r[key])
	}
	return values
}

// ratios returns the ratio of s to base for each round.
func (s samples) ratios(base samples, key string) []float64 {
	var ratios []float64
	for i, r := range s.rounds {
		if base.rounds[i][key] != 0 {
			ratios = append(ratios, r[key]/base.rounds[i][key])
		}
	}
	return ratios
}

// writeTable appends a table with the given columns. all[0] is the reference arm, and all[1] is its repeat.
func writeTable(b *strings.Builder, all []samples, figures []figure) {
	b.WriteString("| arm |")
	for _, f := range figures {
		fmt.Fprintf(b, " %s |", f.title)
	}
	b.WriteString("\n| --- |" + strings.Repeat(" --- |", len(figures)) + "\n")
	for i, s := range all {
		fmt.Fprintf(b, "| %s |", s.arm)
		for _, f := range figures {
			if i == 0 {
				fmt.Fprintf(b, " %s |", baseCell(s, f))
			} else {
				fmt.Fprintf(b, " %s |", ratioCell(s, all[0], all[1], f))
			}
		}
		b.WriteString("\n")
	}
}

func baseCell(s samples, f figure) string {
	mid, least, most := median(s.values(f.key))
	return fmt.Sprintf(f.form+" ("+f.form+"–"+f.form+")", mid, least, most)
}

// ratioCell formats the median of s, and the median, minimum and maximum of its per-round ratio to base. The cell is
// bold if all rounds agree on the direction, the difference exceeds 1 %, and the ratio is outside the range of again,
// which differs from base only by noise.
func ratioCell(s, base, again samples, f figure) string {
	mid, _, _ := median(s.values(f.key))
	ratios, chance := s.ratios(base, f.key), again.ratios(base, f.key)
	if len(ratios) == 0 || len(chance) == 0 {
		return fmt.Sprintf(f.form, mid)
	}
	ratio, least, most := median(ratios)
	cell := fmt.Sprintf(f.form+" ×%.2f (%.2f–%.2f)", mid, ratio, least, most)
	_, low, high := median(chance)
	differs := (least > 1 && ratio > max(high, 1.01)) || (most < 1 && ratio < min(low, 0.99))
	if differs && len(ratios) >= roundsMin {
		cell = "**" + cell + "**"
	}
	return cell
}
