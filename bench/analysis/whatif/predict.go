package whatif

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// The limits beyond which the model does not apply.
const (
	blockedMax     = 1.0 / 3 // fraction of writes blocked by the in-flight window
	utilizationMax = 0.8     // disk utilization without group commit
	otherMax       = 0.5     // fraction of the prediction that is neither disk nor network
	durationMax    = 10 * time.Second
)

// The reasons why Predict declines to make a prediction.
var (
	errCPU         = errors.New("CPU time or other work would be the limit")
	errWindow      = errors.New("the in-flight window is the limit")
	errDisk        = errors.New("the disk is the limit")
	errCalibration = errors.New("the calibration does not describe the run")
)

// Change is a hypothetical hardware change, such as fsync=2ms,rtt=30ms. A nil field keeps the measured value.
type Change struct{ Fsync, RTT *time.Duration }

// ParseChange parses the value of --what-if.
func ParseChange(text string) (c Change, err error) {
	for part := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		field := map[string]**time.Duration{"fsync": &c.Fsync, "rtt": &c.RTT}[strings.ToLower(key)]
		if field == nil || *field != nil {
			return c, fmt.Errorf("%.40q, want fsync=DURATION, rtt=DURATION or both, each once", part)
		}
		d, err := time.ParseDuration(value)
		if err != nil || d < 0 || d > durationMax {
			return c, fmt.Errorf("%s: %.40q, want a duration from 0s to %v, such as 2ms", key, value, durationMax)
		}
		*field = &d
	}
	return c, nil
}

// Apply returns h with the change applied.
func (c Change) Apply(h Hardware) Hardware {
	if c.Fsync != nil {
		h.FsyncUs = microseconds(*c.Fsync)
	}
	if c.RTT != nil {
		h.RTTUs = microseconds(*c.RTT)
	}
	return h
}

func microseconds(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

// Prediction is a predicted median latency and its components.
type Prediction struct {
	Hardware
	MedianUs float64 `json:"median_us"`
	// PathUs is the time for the sequential fsyncs and round trips. QueueUs is the time spent waiting for earlier fsyncs.
	// OtherUs is the part of the measured median that the model does not explain, which is assumed to stay the same.
	PathUs  float64 `json:"path_us"`
	QueueUs float64 `json:"queue_us"`
	OtherUs float64 `json:"other_us"`
}

// Predict returns the predicted median latency on the hardware h. It returns an error if the model does not apply.
func Predict(b Baseline, h Hardware) (Prediction, error) {
	before, err := b.explained(b.Hardware)
	if err != nil {
		return Prediction{}, fmt.Errorf("in the result, %w", err)
	}

	after, err := b.explained(h)
	if err != nil {
		return Prediction{}, fmt.Errorf("on that hardware, %w", err)
	}

	// The unexplained latency is negative if the hardware was slower during calibration than during the run. That error
	// does not carry over to other hardware, and is tolerated if it is small compared with the prediction.
	if before-b.MedianUs > Tolerance*after {
		return Prediction{}, fmt.Errorf("%w: disk and network alone would take %.3g ms, but the measured median is %.3g ms",
			errCalibration, before/1000, b.MedianUs/1000)
	}

	p := Prediction{Hardware: h, OtherUs: max(0, b.MedianUs-before)}
	p.MedianUs = after + p.OtherUs
	p.PathUs = float64(b.Path.Serial+b.Path.Replica) * h.FsyncUs
	if b.Nodes > 1 {
		p.PathUs += float64(b.Path.RoundTrips) * h.RTTUs
	}
	p.PathUs = min(p.PathUs, after)
	p.QueueUs = after - p.PathUs

	if p.OtherUs > otherMax*p.MedianUs {
		return Prediction{}, fmt.Errorf("%w: disk and network would take %.3g ms, "+
			"and they leave %.3g ms of the measured median unexplained", errCPU, after/1000, p.OtherUs/1000)
	}
	return p, nil
}

// explained returns the simulated median latency, or an error if the disk or the in-flight window would be saturated.
func (b *Baseline) explained(h Hardware) (us float64, err error) {
	busy := float64(b.Path.Serial+b.Path.Replica) * b.WritesPerS * h.FsyncUs / 1e6
	if !b.Path.GroupCommit && busy > utilizationMax {
		return 0, fmt.Errorf("%w: without group commit, %.0f writes per second need %.0f%% of its time",
			errDisk, b.WritesPerS, 100*busy)
	}
	us, blocked := b.simulate(h)
	if blocked > blockedMax {
		return 0, fmt.Errorf("%w: %.0f%% of the writes find its %d messages in use; "+
			"measure with a higher inflight_messages_max or inflight_bytes_max", errWindow, 100*blocked, b.Window)
	}
	return us, nil
}
