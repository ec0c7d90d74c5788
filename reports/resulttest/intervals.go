package resulttest

import (
	"errors"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

const (
	intervalWidth = time.Second
	clientTimeout = 10 * time.Second
)

// writeIntervals writes interval histograms in the benchmark's format. Unsuccessful operations are recorded with the
// client timeout as their latency.
func writeIntervals(w *result.Writer, ops []result.OpRow) error {
	out, err := w.NewIntervalsWriter()
	if err != nil {
		return err
	}

	h := hdrhistogram.NewPacked(1000, int64(10*time.Minute), 3)
	var now *result.OpRow // the first operation in the current histogram
	at := func(op *result.OpRow) time.Duration {
		return (time.Duration(op.IntendedUs) * time.Microsecond).Truncate(intervalWidth)
	}
	flush := func() error {
		if now == nil {
			return nil
		}
		err := out.Write(result.Interval{
			Arm:       now.Arm,
			Outcome:   now.Outcome,
			Kind:      now.Kind,
			From:      at(now),
			To:        at(now) + intervalWidth,
			Histogram: h,
		})
		h.Reset()
		return err
	}

	for i := range ops {
		op := &ops[i]
		if now == nil || now.Arm != op.Arm || now.Outcome != op.Outcome || now.Kind != op.Kind || at(now) != at(op) {
			err = errors.Join(err, flush())
			now = op
		}
		took := clientTimeout
		if op.Outcome == "ok" {
			took = max(time.Microsecond, time.Duration(op.DoneUs-op.IntendedUs)*time.Microsecond)
		}
		err = errors.Join(err, h.RecordValues(int64(took), int64(op.SampledOneIn)))
	}

	return errors.Join(err, flush(), out.Close())
}

// writePercentiles writes the distributions of the response and service times in each arm's steady phase.
func writePercentiles(w *result.Writer, arms []*arm) (err error) {
	for _, a := range arms {
		response := hdrhistogram.New(1, clientTimeout.Microseconds(), 3)
		service := hdrhistogram.New(1, clientTimeout.Microseconds(), 3)
		for _, op := range a.ops {
			if a.inSteadyPhase(op.IntendedUs) {
				err = errors.Join(err, response.RecordValue(op.DoneUs-op.IntendedUs), service.RecordValue(op.DoneUs-op.SentUs))
			}
		}

		name := format.Slug(a.name)
		err = errors.Join(err, w.WritePercentiles("response-"+name, response), w.WritePercentiles("service-"+name, service))
	}
	return err
}
