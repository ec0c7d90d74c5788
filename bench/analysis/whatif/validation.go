package whatif

import (
	"cmp"
	_ "embed" // for validation.json
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

// Tolerance is the relative error within which a prediction counts as correct.
const Tolerance = 0.15

//go:embed validation.json
var published []byte

// Validation compares predictions with real runs of raftmark's own nodes.
type Validation struct {
	Seed  uint64 `json:"seed"`
	Host  string `json:"host"`
	Cases []Case `json:"cases"`
}

// Case is one validated combination of hardware and rate. The prediction uses only the baseline, which is a run at the
// same rate without injected delays.
type Case struct {
	Baseline    Baseline `json:"baseline"`
	Target      Hardware `json:"target"`
	PredictedUs float64  `json:"predicted_us"` // 0 if Predict returned an error
	MeasuredUs  float64  `json:"measured_us"`
	Invalid     bool     `json:"invalid"` // the baseline or the target run was invalid
}

// Accuracy summarizes a validation. A case without a prediction counts as an error of 100%.
type Accuracy struct {
	Settings      int      `json:"settings"`
	Within        int      `json:"within_tolerance"`
	TooLow        int      `json:"too_low"` // predictions below the measurement, by any amount
	Tolerance     float64  `json:"tolerance"`
	MedianError   float64  `json:"median_error"`
	MaxError      float64  `json:"max_error"`
	Invalid       int      `json:"invalid"`
	Min           Hardware `json:"min"`
	Max           Hardware `json:"max"`
	MaxWritesPerS float64  `json:"max_writes_per_s"`
	Bias          float64  `json:"bias"` // the median of the signed relative errors
}

// Published returns the validation results embedded from validation.json.
func Published() (v Validation, err error) {
	if err := json.Unmarshal(published, &v); err != nil {
		return v, fmt.Errorf("read the model's validation: %w", err)
	}
	return v, nil
}

// Accuracy summarizes the prediction errors of all cases.
func (v Validation) Accuracy() Accuracy {
	if len(v.Cases) == 0 {
		return Accuracy{Tolerance: Tolerance}
	}

	a := Accuracy{Settings: len(v.Cases), Tolerance: Tolerance, Min: v.Cases[0].Target}
	var errs, signed []float64
	for _, c := range v.Cases {
		e := math.Abs(c.PredictedUs/c.MeasuredUs - 1)
		errs = append(errs, e)
		if e <= Tolerance {
			a.Within++
		}
		if c.PredictedUs < c.MeasuredUs {
			a.TooLow++
		}

		signed = append(signed, c.PredictedUs/c.MeasuredUs-1)
		a.MaxWritesPerS = max(a.MaxWritesPerS, c.Baseline.WritesPerS)
		if c.Invalid {
			a.Invalid++
		}

		a.Min = Hardware{min(a.Min.FsyncUs, c.Target.FsyncUs), min(a.Min.RTTUs, c.Target.RTTUs)}
		a.Max = Hardware{max(a.Max.FsyncUs, c.Target.FsyncUs), max(a.Max.RTTUs, c.Target.RTTUs)}
	}

	slices.Sort(errs)
	slices.Sort(signed)
	a.Bias = stats.Median(signed)
	a.MedianError, a.MaxError = stats.Median(errs), slices.Max(errs)
	return a
}

// Check returns an error if a prediction for the hardware h lies beyond the validated range. A value that stays as
// measured may be below the range, because the validation's own baselines are.
func (a Accuracy) Check(b Baseline, h Hardware) error {
	if b.WritesPerS > a.MaxWritesPerS {
		return fmt.Errorf("the result has %.0f writes per second, but the model was validated only up to %.0f",
			b.WritesPerS, a.MaxWritesPerS)
	}
	check := func(name string, us, measured, low, high float64) error {
		if us <= high && (us >= low || us == measured) {
			return nil
		}
		return fmt.Errorf("%s: %.4g ms, but the model was validated only from %s", name, us/1000, span(low, high))
	}
	return cmp.Or(check("fsync", h.FsyncUs, b.FsyncUs, a.Min.FsyncUs, a.Max.FsyncUs),
		check("rtt", h.RTTUs, b.RTTUs, a.Min.RTTUs, a.Max.RTTUs))
}

// span formats a range. It rounds inward, so that Check accepts the printed bounds.
func span(lowUs, highUs float64) string {
	return fmt.Sprintf("%.1f to %.1f ms", math.Ceil(lowUs/100)/10, math.Floor(highUs/100)/10)
}

// String returns the accuracy as sentences.
func (a Accuracy) String() string {
	text := fmt.Sprintf("Within %.0f%% in %d of %d test runs of raftmark (maximum error %.0f%%), with emulated fsyncs of "+
		"%s, round trips of %s, and up to %.0f writes per second.", 100*a.Tolerance, a.Within, a.Settings,
		100*a.MaxError, span(a.Min.FsyncUs, a.Max.FsyncUs), span(a.Min.RTTUs, a.Max.RTTUs), a.MaxWritesPerS)
	text += fmt.Sprintf(" The prediction was too low in %d of %d; the median bias is %+.0f%%.", a.TooLow, a.Settings,
		100*a.Bias)
	if a.Invalid > 0 {
		text += fmt.Sprintf(" %d of the runs, or their baselines, were INVALID.", a.Invalid)
	}
	return text
}
