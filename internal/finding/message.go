package finding

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Values holds the named parameters of a finding's message.
type Values = map[string]any

// Names of the values that any finding may have.
const (
	Fault  = "fault"  // the fault kind; set together with Trial
	Trial  = "trial"  // 1-based trial number within the configuration and fault kind
	At     = "at"     // the part of the run to which the finding applies, such as a load level
	Host   = "host"   // the remote host
	Detail = "detail" // an error message or other free text, appended to the message
	Text   = "text"   // a stored sentence that replaces the message
	// Refused is true if the throughput shortfall is caused by immediate errors instead of queueing.
	Refused = "refused"
	// Replied is true if the most frequent error of the run is a server's reply, which Detail quotes.
	Replied = "replied"
	// Tolerated is true if a threshold on the error rate has turned the finding into a warning.
	Tolerated = "tolerated"
	// Noisy is true if host noise caused the finding, although its Kind does not have Noise set.
	Noisy = "noise"
	// Undisturbed is set on a symptom of overload if the host disturbed its run. It is Absent if the undisturbed time
	// does not show the symptom, and Unknown if that time is too short to tell. It is Suspect if other processes do
	// not explain all of the symptom: the system may have caused a disk stall or steal, or lost more than they took.
	Undisturbed, Absent, Unknown, Suspect = "undisturbed", "absent", "unknown", "suspect"
	// Paused is true on InSlices if the clusters were paused between their turns, and did not slow each other down.
	Paused = "paused"
	// BoundsOutage is true on LatencyInflated if the send lag is material for a median outage too.
	BoundsOutage = "bounds_outage"
	// AfterFault is true if a fault had been injected, which may have caused the finding.
	AfterFault = "after_fault"
	// Backlog is true if the throughput shortfall is far larger than send lag can explain, or if latency rose
	// throughout the phase.
	Backlog = "backlog"
	// Answered is set on LoadLimited: the acknowledgements within the steady phase, per operation that was due in it.
	Answered = "answered"
	// OpenRate is set on LoadLimited if it applies to one rate of the open loop that follows a closed loop.
	OpenRate = "open_per_s"
	// Abandoned is true if operations timed out or failed before the measurement ended. The system may still have
	// completed them, so the achieved rate is a lower bound on its capacity.
	Abandoned = "abandoned"
	// WaitedP50 and WaitedP99 are quantiles of the time until a sent operation completed, failed or timed out. They are
	// lower bounds on the true latency. Response times are not lower bounds if a server fails an operation before the
	// client's timeout.
	WaitedP50, WaitedP99 = "waited_p50_us", "waited_p99_us"
)

// placeholder is a variable in a message template. {name} is a string, {name:2} a number with two decimals, {name:g} a
// number in its shortest form, and {name:d} a number of milliseconds, formatted as a duration with at most four
// significant digits.
type placeholder struct{ name, format string }

// cut splits a template at its first placeholder. If the template has none, p.name is empty.
func cut(template string) (literal string, p placeholder, rest string) {
	literal, rest, _ = strings.Cut(template, "{")
	inner, rest, _ := strings.Cut(rest, "}")
	p.name, p.format, _ = strings.Cut(inner, ":")
	return literal, p, rest
}

// Message returns the sentence for a finding. If the code is unknown or a value is missing, as may be the case in a
// result of a newer version, it lists the code and the values.
func Message(code string, values Values) string {
	if text, ok := values[Text].(string); ok {
		return text
	}

	text, ok := expand(Of(code).Message, values)
	if !ok {
		text = code
		for _, name := range slices.Sorted(maps.Keys(values)) {
			text += fmt.Sprintf(" %s=%v", name, values[name])
		}
		return text
	}

	for _, template := range []string{"{at}: ", "{fault} trial {trial:0}: "} {
		if prefix, ok := expand(template, values); ok {
			text = prefix + text
		}
	}

	for _, template := range []string{": {detail}", " (host {host})"} {
		if suffix, ok := expand(template, values); ok {
			text += suffix
		}
	}
	return text
}

// expand fills in a template. It fails if the template is empty or a value is missing.
func expand(template string, values Values) (text string, ok bool) {
	for template != "" {
		literal, p, rest := cut(template)
		text += literal
		template = rest
		if p.name == "" {
			break
		}

		value := Scalar(values[p.name])
		number, isNumber := value.(float64)
		switch {
		case value == nil || value == "":
			return "", false
		case !isNumber:
			text += fmt.Sprint(value)
		case p.format == "d":
			d := time.Duration(math.Round(number * float64(time.Millisecond)))
			unit := time.Nanosecond
			for d/unit >= 10_000 {
				unit *= 10
			}
			text += d.Round(unit).String()
		default:
			decimals, err := strconv.Atoi(p.format)
			if err != nil {
				decimals = -1
			}
			text += strconv.FormatFloat(number, 'f', decimals, 64)
		}
	}

	return text, text != ""
}

// Scalar converts a value to the type that it has after a round trip through JSON: float64, bool or string. A duration
// becomes milliseconds. Nil stays nil.
func Scalar(value any) any {
	switch v := value.(type) {
	case nil, bool, string:
		return v
	case float64:
		if !math.IsNaN(v) && !math.IsInf(v, 0) {
			return v
		}
	case int:
		return float64(v)
	case int64:
		return float64(v)
	case uint64:
		return float64(v)
	case time.Duration:
		return float64(v) / float64(time.Millisecond)
	}

	return fmt.Sprint(value)
}

// FloorSeconds converts milliseconds to seconds with few digits. It rounds down, so a lower bound remains valid.
func FloorSeconds(ms float64) float64 {
	unit := 100.0
	if ms >= 10_000 {
		unit = 1000
	} else if ms < 100 {
		unit = 1
	}
	return math.Floor(ms/unit) * unit / 1000
}
