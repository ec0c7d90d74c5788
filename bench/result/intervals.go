package result

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// IntervalsFile holds the response times of all operations in the HdrHistogram interval log format, which
// HistogramLogAnalyzer reads. Values are nanoseconds, and timestamps are Unix time. The lines of all arms are sorted by
// timestamp, because HdrHistogram's reader stops at the first line after the requested range.
const IntervalsFile = "intervals.hlog"

// Interval is a line of intervals.hlog: the operations of one phase, step, outcome and kind that were due in
// [From, To). Older results have no run, phase, step or wall-clock time.
type Interval struct {
	Arm, Outcome, Kind string
	Run, Step          int
	Phase              string
	From, To           time.Duration                 // on the arm's clock
	UnixOffset         time.Duration                 // Unix time minus the arm's clock, at From
	Gaps               time.Duration                 // the time between slices in the interval; only up to 0.6.0
	Histogram          *hdrhistogram.PackedHistogram // in nanoseconds
}

// tagSuffix keeps the operations of other phases out of the tags that reproduce the summary.
func tagSuffix(phase string) string {
	if phase == "" || phase == PhaseSteady {
		return ""
	}
	return tagOf("/" + phase)
}

// intervalNote is a comment in JSON that describes the lines up to the next one. Other readers skip it.
type intervalNote struct {
	Run    int    `json:"run"`
	Phase  string `json:"phase"`
	Step   int    `json:"step"`
	FromUs int64  `json:"from_us"`
	ToUs   int64  `json:"to_us"`
}

// IntervalsWriter writes intervals.hlog. It accepts the intervals in any order, and keeps them on disk until Close.
type IntervalsWriter struct {
	stream
	spool   *spool
	note    intervalNote // of the previous line
	startMs int64        // of the previous line
}

// NewIntervalsWriter starts intervals.hlog. The file appears at Close.
func (w *Writer) NewIntervalsWriter() (*IntervalsWriter, error) {
	file, err := w.stream(IntervalsFile)
	if err != nil {
		return nil, err
	}
	lines, err := newSpool(w.dir)
	if err != nil {
		return nil, file.end(err)
	}
	return &IntervalsWriter{stream: file, spool: lines}, nil
}

// Write adds an interval. It rounds the timestamps to milliseconds, and replaces the histogram's tag and timestamps.
func (i *IntervalsWriter) Write(v Interval) error {
	h := v.Histogram
	h.SetTag(tagOf(v.Arm+"/"+v.Outcome+"/"+v.Kind) + tagSuffix(v.Phase))
	h.SetStartTimeMs((v.From + v.UnixOffset).Round(time.Millisecond).Milliseconds())
	h.SetEndTimeMs((v.To + v.UnixOffset + v.Gaps).Round(time.Millisecond).Milliseconds())

	var lines bytes.Buffer
	var err error
	note := intervalNote{v.Run, v.Phase, v.Step, v.From.Microseconds(), v.To.Microseconds()}
	if note != i.note || h.StartTimeMs() != i.startMs {
		i.note, i.startMs = note, h.StartTimeMs()
		lines.WriteByte('#')
		err = json.NewEncoder(&lines).Encode(note)
	}

	err = errors.Join(err, hdrhistogram.NewHistogramLogWriter(&lines).OutputIntervalPackedHistogram(h))
	if err == nil {
		err = i.spool.add(h.StartTimeMs(), lines.Bytes())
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

	header := hdrhistogram.NewHistogramLogWriter(i.buffered)
	return i.end(errors.Join(
		header.OutputComment("[Response times in ns by intended start. Tags are ARM/OUTCOME/OPERATION, followed by "+
			"/PHASE outside the steady phase. An unsuccessful operation counts at least until its deadline]"),
		header.OutputLogFormatVersion(),
		header.OutputStartTime(i.spool.firstMs()),
		header.OutputBaseTime(0), // the timestamps are absolute
		header.OutputLegend(),
		i.spool.writeSorted(i.buffered),
	))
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
