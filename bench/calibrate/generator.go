package calibrate

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// timerRate is one operation per millisecond. At this rate the load generator sleeps before most operations, as it does
// in a benchmark with a moderate load.
const timerRate = 1000

// measureTimer measures the timer's wake-up delay. It runs the generator with no-op operations, so that their send lag
// equals that delay.
func measureTimer(ctx context.Context, each time.Duration, into *result.Calibration) error {
	options := loadgen.Options{Rate: timerRate, Duration: each, Warmup: each / 10}.WithDefaults()
	histograms := loadgen.NewHistograms()
	generator, err := loadgen.New(options, instantTarget{options: options}, histograms)
	if err != nil {
		return err
	}
	if err := generator.Run(ctx); err != nil {
		return err
	}
	into.TimerLateUs = result.Quantiles(histograms.Stats().SendLagUs)
	return nil
}

// instantTarget completes every operation synchronously in Submit.
type instantTarget struct{ options loadgen.Options }

func (t instantTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Sent = t.options.Clock.Now()
	op.Done = op.Sent
	op.Outcome = loadgen.OK
	op.Attempts = 1
	done(op)
}

func (instantTarget) Close() error { return nil }
