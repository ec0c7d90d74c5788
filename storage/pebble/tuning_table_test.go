package pebble

import (
	"fmt"
	"strings"
)

// column describes one column of a result table.
type column struct {
	key    string
	title  string
	format string
}

// timeColumns returns the latency and throughput columns for the four phases of the benchmark:
//   - small: a single writer appends one entry of 128 B at a time, and waits for each append;
//   - batch: a single writer appends 64 entries of 256 B (16 KiB) at a time, and waits for each append;
//   - paced: entries of 128 B arrive at random times;
//   - pipeline: eight batches of 64 entries are always in flight.
func timeColumns() []column {
	return []column{
		{"small.p50", "128 B p50 µs", "%.0f"},
		{"small.sync", "128 B sync p50 µs", "%.0f"},
		{"small.p99", "128 B p99 µs", "%.0f"},
		{"batch.p50", "16 KiB p50 µs", "%.0f"},
		{"batch.sync", "16 KiB sync p50 µs", "%.0f"},
		{"batch.p99", "16 KiB p99 µs", "%.0f"},
		{"paced.p50", "paced p50 µs", "%.0f"},
		{"paced.p99", "paced p99 µs", "%.0f"},
		{"pipeline.rate", "pipeline 1000 entries/s", "%.0f"},
		{"pipeline.p50", "pipeline p50 µs", "%.0f"},
		{"pipeline.p99", "pipeline p99 µs", "%.0f"},
	}
}

// resourceColumns returns the CPU, memory and disk usage columns.
func resourceColumns() []column {
	return []column{
		{"small.cpu", "CPU µs per append, 128 B", "%.1f"},
		{"paced.cpu", "CPU µs per append, paced", "%.1f"},
		{"pipeline.cpu", "CPU µs per entry, pipeline", "%.2f"},
		{"small.allocs", "allocations per append", "%.1f"},
		{"small.wal", "WAL write amplification, 128 B", "%.2f"},
		{"pipeline.wal", "WAL write amplification, pipeline", "%.2f"},
		{"pipeline.tables", "SSTable write amplification, pipeline", "%.2f"},
		{"pipeline.syncs", "syncs per batch", "%.2f"},
		{"memory", "peak memory MiB", "%.0f"},
		{"open.took", "time to open ms", "%.0f"},
	}
}

// roundsMin is the minimum number of rounds for a difference to be marked as significant. A round measures each arm (a
// configuration of the log) once.
const roundsMin = 3

// armResults holds the measurements of one arm, one per round.
type armResults struct {
	arm    string
	rounds []sample
}

func (s armResults) values(key string) []float64 {
	var values []float64
	for _, r := range s.rounds {
		values = append(values, r[key])
	}
	return values
}

// ratios returns the ratio of s to base for each round.
func (s armResults) ratios(base armResults, key string) []float64 {
	var ratios []float64
	for i, r := range s.rounds {
		if base.rounds[i][key] != 0 {
			ratios = append(ratios, r[key]/base.rounds[i][key])
		}
	}
	return ratios
}

// writeTable appends a Markdown table with the given columns. results[0] is the reference arm, and results[1] is a
// second measurement of the reference arm.
func writeTable(b *strings.Builder, results []armResults, columns []column) {
	b.WriteString("| arm |")
	for _, col := range columns {
		fmt.Fprintf(b, " %s |", col.title)
	}
	b.WriteString("\n| --- |" + strings.Repeat(" --- |", len(columns)) + "\n")
	for i, s := range results {
		fmt.Fprintf(b, "| %s |", s.arm)
		for _, col := range columns {
			if i == 0 {
				fmt.Fprintf(b, " %s |", referenceCell(s, col))
			} else {
				fmt.Fprintf(b, " %s |", ratioCell(s, results[0], results[1], col))
			}
		}
		b.WriteString("\n")
	}
}

// referenceCell formats the median, minimum and maximum of the reference arm.
func referenceCell(s armResults, col column) string {
	medianValue, minimum, maximum := median(s.values(col.key))
	return fmt.Sprintf(col.format+" ("+col.format+"–"+col.format+")", medianValue, minimum, maximum)
}

// ratioCell formats the median of s, and the median, minimum and maximum of its per-round ratio to base. The cell is
// bold if all rounds agree on the direction, the difference exceeds 1 %, and the median ratio is outside the noise
// range. The noise range spans the ratios to base of repeat, a second measurement of the same configuration.
func ratioCell(s, base, repeat armResults, col column) string {
	medianValue, _, _ := median(s.values(col.key))
	ratios, noise := s.ratios(base, col.key), repeat.ratios(base, col.key)
	if len(ratios) == 0 || len(noise) == 0 {
		return fmt.Sprintf(col.format, medianValue)
	}
	ratio, minimum, maximum := median(ratios)
	cell := fmt.Sprintf(col.format+" ×%.2f (%.2f–%.2f)", medianValue, ratio, minimum, maximum)
	_, noiseMin, noiseMax := median(noise)
	isSignificant := (minimum > 1 && ratio > max(noiseMax, 1.01)) || (maximum < 1 && ratio < min(noiseMin, 0.99))
	if isSignificant && len(ratios) >= roundsMin {
		cell = "**" + cell + "**"
	}
	return cell
}
