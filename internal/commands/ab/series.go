package ab

import (
	"context"
	"errors"
	"math"
	"time"
)

const (
	// The delay is seriesDelayFactor times a write's latency, so that it stands out from scheduling noise. It stays
	// above the resolution of timers and well below an election timeout.
	seriesDelayFactor              = 4
	seriesDelayMin, seriesDelayMax = 8 * time.Millisecond, 40 * time.Millisecond
	// seriesWrites is the number of writes per measurement.
	seriesWrites = 6
)

// countSeries measures how many fsyncs and round trips a write waits for, one after the other: it delays each of them,
// and divides the added latency by the delay. The clusters mostly sleep meanwhile, so they are measured concurrently.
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
		for _, name := range []string{FsyncsInSeries, RoundTripsInSeries} {
			undo, err := delayer.Delay(ctx, name, delay)
			if err != nil {
				return err
			}
			delayed, err := quickWriteUs(ctx, c, l)
			if err := errors.Join(err, undo()); err != nil {
				return err
			}
			if !math.IsNaN(delayed) {
				// Timers fire late and never early, so this rounds down more often than up.
				into.Totals[arm].Values[name] = max(0, math.Floor((delayed-plain)/float64(delay.Microseconds())+0.3))
			}
		}
		return nil
	})
}

// quickWriteUs returns the minimum latency of a few writes, because noise only adds to it. It returns NaN if a write
// failed.
func quickWriteUs(ctx context.Context, c Cluster, l *load) (float64, error) {
	turn, latencies, err := runTurn(ctx, c, l.Options, seriesWrites, time.Second)
	if err != nil || turn.Failed > 0 {
		return math.NaN(), err
	}
	return latencies[0], nil
}
