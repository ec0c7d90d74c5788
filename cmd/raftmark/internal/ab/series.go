package ab

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/raftmark/raftmark/bench/result/metric"
)

const (
	// The injected delay is seriesDelayFactor times the write latency, so that it stands out from scheduling noise. It is
	// clamped to stay above the timer resolution and well below an election timeout.
	seriesDelayFactor              = 4
	seriesDelayMin, seriesDelayMax = 8 * time.Millisecond, 40 * time.Millisecond
	// seriesWrites is the number of writes per measurement.
	seriesWrites = 6
)

// countSeries counts the sequential fsyncs and round trips on a write's critical path. It injects a delay into each
// kind of step, and divides the added latency by that delay. The clusters are mostly idle during the delays, so they
// are measured concurrently.
func countSeries(ctx context.Context, all clusters, l *load, into *Phase) error {
	return all.each(func(arm Arm, c Cluster) error {
		delayer, ok := c.(Delayer)
		if !ok {
			return nil
		}

		plain, err := quickWriteUs(ctx, c, l)
		if err != nil {
			return err
		}
		if math.IsNaN(plain) {
			return nil
		}

		delay := min(seriesDelayMax, max(seriesDelayMin, time.Duration(seriesDelayFactor*plain)*time.Microsecond))
		for _, name := range []string{metric.FsyncsInSeries, metric.RoundTripsInSeries} {
			undo, err := delayer.Delay(ctx, name, delay)
			if err != nil {
				return err
			}
			delayed, err := quickWriteUs(ctx, c, l)
			if err := errors.Join(err, undo()); err != nil {
				return err
			}
			if !math.IsNaN(delayed) {
				// Timers can fire late but never early, so the rounding is biased downward.
				into.Totals[arm].Values[name] = max(0, math.Floor((delayed-plain)/float64(delay.Microseconds())+0.3))
			}
		}

		return nil
	})
}

// quickWriteUs returns the minimum latency of a few writes, because noise can only increase latency. It returns NaN if
// a write failed.
func quickWriteUs(ctx context.Context, c Cluster, l *load) (float64, error) {
	turn, writes, err := runTurn(ctx, c, l.Options, seriesWrites, time.Second)
	if err != nil || turn.Failed > 0 {
		return math.NaN(), err
	}
	return latencies(writes, nil)[0], nil
}
