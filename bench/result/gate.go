package result

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// GateOutcome says whether a limit was met. It is independent of the [Status], which says whether the measurement is
// valid.
type GateOutcome string

// The outcomes of a limit, from the best to the worst.
const (
	GatePassed GateOutcome = "passed"
	// GateInconclusive means that the true value can lie on either side of the limit.
	GateInconclusive GateOutcome = "inconclusive"
	GateFailed       GateOutcome = "failed"
)

// Worst returns the worse of two outcomes.
func (o GateOutcome) Worst(other GateOutcome) GateOutcome {
	if o == GateFailed || other == GatePassed {
		return o
	}
	return other
}

// Gate is the outcome of a result's thresholds.
type Gate struct {
	Outcome GateOutcome `json:"outcome"` // the worst outcome of the checks
	Checks  []Check     `json:"checks"`  // one per threshold, arm, and fault kind or load level
}

// Check is the outcome of a threshold for one value of an arm.
type Check struct {
	Threshold string      `json:"threshold"` // as in the scenario, such as "response.p99<5ms"
	Arm       string      `json:"arm"`
	Metric    string      `json:"metric"`
	At        string      `json:"at,omitempty"` // the fault kind or load level, as in the table of results
	Outcome   GateOutcome `json:"outcome"`      // passed, failed or inconclusive
	// Limit, Value and SecondValue are in Unit. Every time is in microseconds.
	Limit float64     `json:"limit"`
	Unit  metric.Unit `json:"unit"`
	Above bool        `json:"above,omitempty"` // the value must exceed the limit, instead of staying below it
	// Value is the one that the report shows, or null if none was measured. Bound is as in the table of results.
	Value *float64 `json:"value"`
	Bound Limit    `json:"bound,omitempty"`
	// Second names the number that decides the outcome, such as "run 2", if Value alone would give a better one.
	Second      string  `json:"second,omitempty"`
	SecondValue float64 `json:"second_value,omitempty"`
	SecondBound Limit   `json:"second_bound,omitempty"`
	// Note says why the outcome is inconclusive, or gives the counts of an error rate. The wording may change.
	Note string `json:"note,omitempty"`
}

// Excess returns by which share of the limit the deciding number misses it, such as 0.2 for 6 ms against 5 ms. It is
// negative if the number meets the limit, and NaN if there is none.
func (c Check) Excess() float64 {
	deciding := c.SecondValue
	if c.Second == "" {
		if c.Value == nil {
			return math.NaN()
		}
		deciding = *c.Value
	}

	if c.Above {
		return 1 - deciding/c.Limit
	}
	return deciding/c.Limit - 1
}

// String describes the check in one line, such as "tcp: outage<800ms: leader-kill: passed with 220ms".
func (c Check) String() string {
	fields := slices.DeleteFunc([]string{c.Arm, c.Threshold, c.At}, func(field string) bool { return field == "" })
	outcome := string(c.Outcome)
	switch {
	case c.Second != "" && c.Value != nil:
		outcome = fmt.Sprintf("%s, but %s: %s with %s", c.Bound.Text(*c.Value, c.Unit), c.Second, outcome,
			c.SecondBound.Text(c.SecondValue, c.Unit))
	case c.Second != "":
		outcome = fmt.Sprintf("%s: %s with %s", c.Second, outcome, c.SecondBound.Text(c.SecondValue, c.Unit))
	case c.Value != nil:
		outcome += " with " + c.Bound.Text(*c.Value, c.Unit)
	}
	if c.Note != "" {
		outcome += " (" + c.Note + ")"
	}
	return strings.Join(append(fields, outcome), ": ")
}

// Text formats a number with this bound, such as "at most 5ms".
func (l Limit) Text(x float64, unit metric.Unit) string {
	text := AsLimit(x, unit)
	switch l {
	case AtLeast:
		return "at least " + text
	case AtMost:
		return "at most " + text
	default:
		return text
	}
}

// AsLimit formats a number of the table of results in the syntax of a threshold's limit.
func AsLimit(x float64, unit metric.Unit) string {
	plain := func(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }
	switch {
	case unit == metric.PerSecond:
		return fmt.Sprintf("%.0f/s", x)
	case unit == metric.Bytes:
		return fmt.Sprintf("%.1fMiB", x/(1<<20))
	case unit == metric.Fraction:
		percent, _ := strconv.ParseFloat(strconv.FormatFloat(100*x, 'g', 3, 64), 64) // rounds to three digits
		return plain(percent) + "%"
	case unit == metric.Micros && x < 100:
		return time.Duration(x * float64(time.Microsecond)).Round(100 * time.Nanosecond).String()
	case unit == metric.Micros:
		return plain(math.Round(x)/1e3) + "ms"
	default:
		return plain(math.Round(x*1e6) / 1e6)
	}
}
