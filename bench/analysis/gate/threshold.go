package gate

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/quantity"
)

// Threshold is a condition that every arm of a result must meet. "outage.p95<800ms" applies to every kind of fault
// except control trials, and "outage.p95[power-loss]<3s" only to the named fault. "throughput>1000/s" applies to every
// load level.
type Threshold struct {
	Text string
	Selector
	Above bool    // true for ">", false for "<"
	Limit float64 // in the unit of the table of results
}

var thresholdForm = regexp.MustCompile(`^([^<>]+?)\s*([<>])\s*(\S+)$`)

// ParseThreshold parses a metric name, < or >, and a duration, rate, size, share or number.
// An unknown metric name is an error, because such a threshold could never fail.
func ParseThreshold(text string) (Threshold, error) {
	t := Threshold{Text: strings.TrimSpace(text)}
	if err := t.parse(); err != nil {
		return Threshold{}, fmt.Errorf("threshold %q: %w", text, err)
	}
	return t, nil
}

// ParseThresholds parses a list of thresholds. It returns the first error.
func ParseThresholds(texts []string) ([]Threshold, error) {
	all := make([]Threshold, len(texts))
	for i, text := range texts {
		var err error
		if all[i], err = ParseThreshold(text); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (t *Threshold) parse() (err error) {
	parts := thresholdForm.FindStringSubmatch(t.Text)
	if parts == nil {
		return errors.New("must be like response.p99<5ms, outage.p95[power-loss]<3s or throughput>1000/s")
	}

	if strings.HasPrefix(parts[3], "=") {
		return fmt.Errorf("%s= is not supported: write %[1]s", parts[2])
	}

	t.Selector, err = ParseSelector(parts[1])
	if err != nil {
		return err
	}
	if !strings.Contains(parts[1], "=") { // the value of a load point can have a unit
		t.Text = strings.ToLower(parts[1]) + t.Text[len(parts[1]):]
	}

	t.Above = parts[2] == ">"
	if t.LimitsErrors() {
		return t.parseErrorLimit(parts[3])
	}

	m := t.Definition()
	switch {
	case t.At == "":
	case strings.Contains(t.At, "region="):
		if names := regionalMetrics(); t.Region() == "" || !slices.Contains(names, t.Name()) {
			return fmt.Errorf("a threshold on a region takes only [region=NAME], and one of %s", strings.Join(names, ", "))
		}
	case t.OfFault() && !slices.Contains(FaultKinds(), t.At):
		return fmt.Errorf("[%s] must be a kind of fault: one of %s", t.At, strings.Join(FaultKinds(), ", "))
	case !m.In(metric.Closed, metric.Knee, metric.Fault):
		return fmt.Errorf("%s is measured in the steady phase only: remove [%s]", t.Metric, t.At)
	case !t.OfFault() && t.At != "knee" && !strings.Contains(t.At, "="):
		return fmt.Errorf("[%s] must be a load point, such as [proposers=64] or [knee]", t.At)
	}

	t.Limit, err = parseLimit(parts[3], m.Unit)
	return err
}

// regionalMetrics returns the metrics of the steady phase that a table has for each region of the clients.
func regionalMetrics() (names []string) {
	for _, family := range []string{"response", "read_response", "write_response"} {
		for _, f := range metric.Steady.Family(family) {
			if f.CI != "" {
				names = append(names, f.Name)
			}
		}
	}
	return names
}

// parseLimit parses a positive value of a metric with the given unit.
func parseLimit(text string, unit metric.Unit) (float64, error) {
	limit, ok := quantity.Number(text)
	want := "a number above 0, such as 2.5"
	if unit == metric.PerSecond {
		limit, ok = quantity.PerSecond(text)
		want = "a rate above 0, such as 1000/s"
	} else if unit == metric.Bytes {
		n, whole := quantity.Bytes(text)
		limit = float64(n)
		ok = whole
		want = "a size above 0, such as 512MiB"
	} else if unit.IsTime() {
		d, parsed := quantity.Duration(text)
		limit = float64(d) / float64(time.Microsecond)
		ok = parsed
		want = "a duration above 0, such as 800ms"
	}

	if !ok || limit <= 0 {
		return 0, fmt.Errorf("%s must be %s", text, want)
	}
	return limit, nil
}

// parseErrorLimit checks the selection and the direction of a threshold on the error rate, and parses its limit.
func (t *Threshold) parseErrorLimit(text string) error {
	if t.At != "" && !strings.Contains(t.At, "=") && !slices.Contains(FaultKinds(), t.At) {
		return fmt.Errorf("[%s] must be a load point, such as [proposers=64], or a kind of fault: one of %s", t.At,
			strings.Join(FaultKinds(), ", "))
	}
	if t.Above {
		return errors.New("errors takes only an upper limit, as in errors<0.1%")
	}

	limit, ok := quantity.Share(text)
	if ok && limit == 0 {
		return errors.New("no rate is below 0; without this threshold, any error outside of a fault makes a result invalid")
	}
	if !ok || limit < 0 || limit >= 1 { // errors<1 would tolerate nearly any number
		return fmt.Errorf("%s must be a share above 0 and below 100%%, such as 0.1%%", text)
	}
	t.Limit = limit
	return nil
}

// FaultKinds returns the kinds of faults that a threshold can name.
func FaultKinds() []string { return append(faultkind.Names(), faultkind.LeaderStop) }

// LimitsErrors reports whether the threshold is on the error rate. Unlike other metrics, that is exact in an arm that
// its errors make invalid.
func (t Threshold) LimitsErrors() bool { return t.Metric == metric.Errors }

// OperationsNeeded returns the number of operations that a threshold on the error rate needs for a pass.
func (t Threshold) OperationsNeeded() float64 { return operationsToRuleOut(t.Limit) }

// operationsToRuleOut returns the sample size from which a measurement without errors rules out an error rate with 95%
// confidence (the rule of three).
func operationsToRuleOut(rate float64) float64 { return math.Ceil(3/rate - 1e-6) }

// ErrNotMeasured indicates that no arm measures the metric of a threshold.
var ErrNotMeasured = errors.New("it is not measured")

// NotMeasured returns an error that wraps ErrNotMeasured, and says what an arm would need.
func (t Threshold) NotMeasured() error {
	what := "a steady phase in an open loop"
	switch {
	case t.At != "" && (t.OfFault() || slices.Contains(FaultKinds(), t.At)):
		what = "the fault " + t.At
	case t.OfFault():
		what = "a fault"
	case t.Region() != "":
		what = "a steady phase whose clients are in " + t.Region() + " and in another region"
	case t.At != "":
		what = t.Metric + " at " + t.At
	case t.LimitsErrors():
		what = "a steady phase, or a closed loop through the client port"
	case !t.Definition().In(metric.Steady):
		what = "a closed loop"
	}

	if t.Metric == metric.Leaderless {
		what += " for which the leaderless time is measured"
	} else if t.Metric == metric.ReadOutage {
		what += " under a load of reads and writes"
	} else if t.Definition().PartOf != "" {
		what += " under a load with " + t.Operations()
	}
	return fmt.Errorf("threshold %q: %w: there is no arm with %s", t.Text, ErrNotMeasured, what)
}

// Operations names the operations that the threshold's metric covers: reads, writes, or operations.
func (t Threshold) Operations() string {
	switch t.Metric {
	case "read_response":
		return "reads"
	case "write_response":
		return "writes"
	default:
		return "operations"
	}
}
