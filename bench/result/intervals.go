package result

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// IntervalsFile holds the response times of all operations in the HdrHistogram interval log format, which
// HistogramLogAnalyzer reads. Values are nanoseconds, and timestamps are seconds on the arm's clock. The lines of all
// arms are sorted by timestamp, because HdrHistogram's reader stops at the first line after the requested range.
const IntervalsFile = "intervals.hlog"

// IntervalsWriter writes intervals.hlog. It accepts the intervals in any order, and keeps them on disk until Close.
type IntervalsWriter struct {
	stream
	spool *spool
}

// NewIntervalsWriter starts intervals.hlog. The file appears at Close.
func (w *Writer) NewIntervalsWriter() (*IntervalsWriter, error) {
	file, err := w.stream(IntervalsFile)
	if err != nil {
		return nil, err
	}

	header := hdrhistogram.NewHistogramLogWriter(file.buffered)
	err = errors.Join(
		header.OutputComment("[Response times in ns by intended start; tags are ARM/OUTCOME/OPERATION. What did not end "+
			"ok is censored: at least to its deadline]"),
		header.OutputLogFormatVersion(),
		header.OutputStartTime(0),
		header.OutputLegend(),
	)
	if err != nil {
		return nil, file.end(err)
	}

	lines, err := newSpool(w.dir)
	if err != nil {
		return nil, file.end(err)
	}
	return &IntervalsWriter{stream: file, spool: lines}, nil
}

// Write adds the histogram of the operations that have the given kind and outcome and were scheduled in [from, to). It
// rounds the times to milliseconds, and replaces the histogram's tag and timestamps.
func (i *IntervalsWriter) Write(arm, outcome, kind string, from, to time.Duration,
	h *hdrhistogram.PackedHistogram,
) error {
	h.SetTag(tagOf(arm + "/" + outcome + "/" + kind))
	h.SetStartTimeMs(from.Round(time.Millisecond).Milliseconds())
	h.SetEndTimeMs(to.Round(time.Millisecond).Milliseconds())
	var line bytes.Buffer
	err := hdrhistogram.NewHistogramLogWriter(&line).OutputIntervalPackedHistogram(h)
	if err == nil {
		err = i.spool.add(h.StartTimeMs(), line.Bytes())
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", IntervalsFile, err)
	}
	return nil
}

// tagOf replaces the characters that are not allowed in a tag: commas, spaces and line breaks.
func tagOf(name string) string {
	return strings.Map(func(c rune) rune {
		if strings.ContainsRune(", \r\n", c) {
			return '_'
		}
		return c
	}, name)
}

// Close commits the file, unless it is empty.
func (i *IntervalsWriter) Close() error {
	if i.spool.empty() {
		i.Abort()
		return nil
	}
	defer i.spool.discard()
	return i.end(i.spool.writeSorted(i.buffered))
}

// Abort discards the file.
func (i *IntervalsWriter) Abort() {
	i.spool.discard()
	i.stream.Abort()
}

// Parameters of the .hgrm files: HdrHistogram's ticks per half distance, and microseconds per output unit.
const (
	percentileTicks = 5
	percentileScale = 1000.0
)

// PercentilesSuffix is the suffix of the files that WritePercentiles writes.
const PercentilesSuffix = ".hgrm"

// WritePercentiles writes the percentiles of h to NAME.hgrm for HdrHistogram's plotters. The values of h are
// microseconds, and those in the file are milliseconds.
//
// It uses the format of the Java library. The Go library prints only six digits of a percentile, which rounds a long
// tail to 1, and has an invalid number in its last line.
func (w *Writer) WritePercentiles(name string, h *hdrhistogram.Histogram) error {
	return w.write(name+PercentilesSuffix, func(out io.Writer) error {
		var printed bytes.Buffer
		if _, err := h.PercentilesPrint(&printed, percentileTicks, percentileScale); err != nil {
			return err
		}

		_, err := fmt.Fprintf(out, "%12s %14s %10s %14s\n\n", "Value", "Percentile", "TotalCount", "1/(1-Percentile)")
		for _, at := range h.CumulativeDistributionWithTicks(percentileTicks) {
			if err != nil {
				return err
			}
			value := float64(at.ValueAt) / percentileScale
			quantile := at.Quantile / 100
			if quantile < 1 {
				_, err = fmt.Fprintf(out, "%12.3f %2.12f %10d %14.2f\n", value, quantile, at.Count, 1/(1-quantile))
			} else {
				_, err = fmt.Fprintf(out, "%12.3f %2.12f %10d\n", value, quantile, at.Count)
			}
		}
		if err != nil {
			return err
		}

		_, footer, _ := strings.Cut(printed.String(), "#[") // some footer values are not available from the API
		_, err = io.WriteString(out, "#["+footer)
		return err
	})
}
