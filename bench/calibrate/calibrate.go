package calibrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/datasync"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// Durability classes of the measured disk. They assume that the nodes call fsync.
const (
	DurabilityFsync    = "fsync"
	DurabilityVolatile = "volatile"
)

// briefMin is the duration below which the measurements on loopback are not shortened.
const briefMin = 250 * time.Millisecond

// Options configure the calibration.
type Options struct {
	// Dir is a directory on the disk to measure; it must exist. Default: the current directory.
	Dir string
	// Each is the duration of each measurement, including the durability probe. Default 1 s. A longer duration gives
	// better tail estimates. The loopback round trip and the generator yield many samples, and take a third of it, but at
	// least min(Each, 250 ms).
	Each time.Duration
	// Transports lists the peer transports whose round-trip times are measured. Each measurement lasts min(Each,
	// [TransportEachMax]). Default none.
	Transports []Transport
	// Earlier is a recent calibration of the same host and disk. Run then measures only the transports that it lacks.
	Earlier *result.Calibration
}

// WithDefaults returns a copy with every zero field at its default.
func (o Options) WithDefaults() Options {
	o.Dir = cmp.Or(o.Dir, ".")
	o.Each = cmp.Or(o.Each, time.Second)
	return o
}

// Validate returns all validation errors. Call it after WithDefaults.
func (o Options) Validate() error {
	if o.Each < 10*time.Millisecond || o.Each > time.Minute {
		return fmt.Errorf("Each = %v: must be 10ms to 1m", o.Each)
	}
	return nil
}

// Run performs the measurements sequentially and removes its temporary files.
func Run(ctx context.Context, opts Options) (result.Calibration, error) {
	opts = opts.WithDefaults()
	if err := opts.Validate(); err != nil {
		return result.Calibration{}, fmt.Errorf("calibration options: %w", err)
	}

	if opts.Earlier != nil {
		return extend(ctx, *opts.Earlier, opts)
	}

	var c result.Calibration
	var fsync, rtt []time.Duration
	brief := max(opts.Each/3, min(opts.Each, briefMin))
	steps := []struct {
		name string
		run  func() error
	}{
		{"storage", func() (err error) { c.Storage, err = probeStorage(ctx, opts.Dir, opts.Each/2); return err }},
		{"fsync", func() (err error) {
			fsync, err = measureWrites(ctx, opts.Dir, fsyncBytes, opts.Each, datasync.File)
			return err
		}},
		{"round trip", func() (err error) { rtt, err = measureRoundTrip(ctx, brief); return err }},
		{"transports", func() (err error) {
			c.Transports, err = measureTransports(ctx, opts.Dir, opts.Each, opts.Transports)
			return err
		}},
		{"timer", func() error { return measureTimer(ctx, opts.Each, &c) }},
		{"generator", func() (err error) { c.GeneratorMaxPerS, err = measureGenerator(ctx, brief); return err }},
	}

	for _, step := range steps {
		if err := errors.Join(ctx.Err(), step.run()); err != nil {
			return result.Calibration{}, fmt.Errorf("calibrate %s: %w", step.name, err)
		}
	}

	c.FsyncUs, c.RTTUs = microseconds(fsync), microseconds(rtt)
	c.DurabilityClass = ClassOf(c.Storage)
	return c, nil
}

// ClassOf returns the durability class of data that is synced to the storage s.
func ClassOf(s result.Storage) string {
	if s.Stable() {
		return DurabilityFsync
	}
	return DurabilityVolatile
}

// microseconds returns the quantiles of a sample, in microseconds. A quantile is nil if there are too few values to
// estimate it.
func microseconds(sample []time.Duration) result.Quantiles {
	q := result.Quantiles{N: len(sample)}
	if q.N == 0 {
		return q
	}

	sorted := slices.Sorted(slices.Values(sample))
	us := func(d time.Duration) *float64 {
		value := float64(d.Nanoseconds()) / 1000
		return &value
	}
	at := func(p float64) *float64 {
		if q.N < stats.MinSample(p) {
			return nil
		}
		return us(quantile(sorted, p))
	}

	q.Min, q.Max = us(sorted[0]), us(sorted[q.N-1])
	q.P50, q.P90, q.P95, q.P99, q.P999 = at(0.5), at(0.9), at(0.95), at(0.99), at(0.999)
	return q
}

// quantile returns the nearest-rank p-quantile. The sample must not be empty.
func quantile(sorted []time.Duration, p float64) time.Duration {
	return sorted[stats.Rank(len(sorted), p)-1]
}
