package whatif

import (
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
	Settings    int      `json:"settings"`
	Within      int      `json:"within_tolerance"`
	TooLow      int      `json:"too_low"` // predictions below the measurement, by any amount
	Tolerance   float64  `json:"tolerance"`
	MedianError float64  `json:"median_error"`
	MaxError    float64  `json:"max_error"`
	Invalid     int      `json:"invalid"`
	Min         Hardware `json:"min"`
	Max         Hardware `json:"max"`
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
	var errs []float64
	for _, c := range v.Cases {
		e := math.Abs(c.PredictedUs/c.MeasuredUs - 1)
		if errs = append(errs, e); e <= Tolerance {
			a.Within++
		}
		if c.PredictedUs < c.MeasuredUs {
			a.TooLow++
		}
		if c.Invalid {
			a.Invalid++
		}
		a.Min = Hardware{min(a.Min.FsyncUs, c.Target.FsyncUs), min(a.Min.RTTUs, c.Target.RTTUs)}
		a.Max = Hardware{max(a.Max.FsyncUs, c.Target.FsyncUs), max(a.Max.RTTUs, c.Target.RTTUs)}
	}
	slices.Sort(errs)
	a.MedianError, a.MaxError = stats.Median(errs), slices.Max(errs)
	return a
}

// Covers reports whether the hardware is within the validated range.
func (a Accuracy) Covers(h Hardware) bool {
	return h.FsyncUs >= a.Min.FsyncUs && h.FsyncUs <= a.Max.FsyncUs && h.RTTUs >= a.Min.RTTUs && h.RTTUs <= a.Max.RTTUs
}

// String returns the accuracy as sentences.
func (a Accuracy) String() string {
	text := fmt.Sprintf("Within %.0f%% in %d of %d test runs of raftmark (median error %.0f%%, maximum %.0f%%), with "+
		"emulated fsyncs of %.1f to %.0f ms and round trips of %.1f to %.0f ms.", 100*a.Tolerance, a.Within, a.Settings,
		100*a.MedianError, 100*a.MaxError, a.Min.FsyncUs/1000, a.Max.FsyncUs/1000, a.Min.RTTUs/1000, a.Max.RTTUs/1000)
	text += fmt.Sprintf(" The prediction was too low in %d.", a.TooLow)
	if a.Invalid > 0 {
		text += fmt.Sprintf(" %d of the runs, or their baselines, were INVALID.", a.Invalid)
	}
	return text
}
