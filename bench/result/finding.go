package result

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/finding"
)

// Severity states how a finding affects the validity of an arm's measurements.
type Severity string

// The severities, from most to least severe.
const (
	SeverityUnsafe  Severity = "unsafe"  // a safety check failed
	SeverityInvalid Severity = "invalid" // the measurement failed, so its numbers do not describe the system
	// SeverityOverload means that the system did not keep up with the offered load. The measurement itself succeeded: the
	// achieved throughput is valid, and latencies are lower bounds.
	SeverityOverload Severity = "overload"
	SeverityWarning  Severity = "warning" // the numbers are valid, but may have been affected
	SeverityNote     Severity = "note"    // information only
)

// Fails reports whether a finding of this severity makes the verdict other than ok.
func (s Severity) Fails() bool { return s != SeverityWarning && s != SeverityNote }

// prefix returns the prefix of the lines of [Arm.Validity] with this severity.
func (s Severity) prefix() string {
	if s.Fails() {
		return ""
	}
	return string(s) + ": "
}

// FindingCode identifies the kind of a finding. Codes are stable; the wording of their messages is not.
// docs/reference/findings.md lists them. Later versions may add codes.
type FindingCode string

// Finding is a fact about the validity of a measurement.
type Finding struct {
	Code     FindingCode `json:"code"`     // for example, "generator-late"
	Severity Severity    `json:"severity"` // unsafe, invalid, overload, warning or note
	Arm      string      `json:"arm"`      // the name of the arm
	Run      int         `json:"run"`      // 1-based; 0 if the finding concerns the whole arm
	// Values holds the parameters of the message: numbers (float64), strings and booleans.
	Values map[string]any `json:"values"`
}

// Bounds of [Finding.Values]. Longer strings are truncated when they are written.
const (
	findingValuesMax = 32
	findingTextMax   = 16 << 10
)

// NewFinding returns a finding with the default severity of its code, or SeverityNote if the code is unknown.
func NewFinding(code FindingCode, run int, values map[string]any) Finding {
	severity := cmp.Or(Severity(finding.Of(string(code)).Severity), SeverityNote)
	return Finding{Code: code, Severity: severity, Run: run, Values: values}.normalized()
}

// normalized returns a copy with the values as they would be read back from storage.
func (f Finding) normalized() Finding {
	values := make(map[string]any, len(f.Values))
	for name, value := range f.Values {
		value = finding.Scalar(value)
		if text, ok := value.(string); ok {
			text = strings.ToValidUTF8(text, "\uFFFD")
			if len(text) > findingTextMax {
				text = strings.ToValidUTF8(text[:findingTextMax-len("…")], "") + "…"
			}
			value = text
		}
		if value != nil {
			values[name] = value
		}
	}

	f.Values = values
	return f
}

// String returns the message, which begins with "run N: " if the finding has a run. It omits the arm and the severity.
func (f Finding) String() string {
	text := finding.Message(string(f.Code), f.Values)
	if f.Run > 0 {
		return fmt.Sprintf("run %d: %s", f.Run, text)
	}
	return text
}

// Line formats the finding as a line of [Arm.Validity]. Warnings and notes get the prefix "warning: " or "note: ".
func (f Finding) Line() string { return f.Severity.prefix() + f.String() }

// Advice returns the suggested fix, in full sentences. It is empty if no action is needed or the code is unknown.
func (f Finding) Advice() string {
	kind := finding.Of(string(f.Code))
	switch {
	case f.Severity == SeverityOverload && kind.Symptom:
		return finding.AdviceOverload
	case f.Values[finding.Noisy] == true:
		return finding.Of(finding.GeneratorLate).Advice
	case f.Values[finding.Host] != nil && kind.AdviceOnHosts != "":
		return kind.AdviceOnHosts
	}
	return kind.Advice
}

// Noise reports whether the finding invalidates the measurement because of interference on the host.
func (f Finding) Noise() bool {
	return f.Severity == SeverityInvalid && (finding.Of(string(f.Code)).Noise || f.Values[finding.Noisy] == true)
}

// Has reports whether an arm has a finding of the given severity.
func (s *Summary) Has(arm string, severity Severity) bool {
	return slices.ContainsFunc(s.Findings, func(f Finding) bool { return f.Arm == arm && f.Severity == severity })
}

// Unverified reports whether the linearizability check left a part of a history undecided. The measurements can still
// be valid, but the result must not pass a gate.
func (s *Summary) Unverified() bool { return slices.ContainsFunc(s.Findings, Finding.unverified) }

func (f Finding) unverified() bool {
	return f.Code == finding.KeysSkipped || f.Code == finding.KeysEvicted || f.Code == finding.LinearizabilityUndecided
}

// FindingsOf returns the findings of an arm, in the same order as [Arm.Validity].
func (s *Summary) FindingsOf(arm string) (findings []Finding) {
	for _, f := range s.Findings {
		if f.Arm == arm {
			findings = append(findings, f)
		}
	}
	return findings
}

// FillFindings makes Findings consistent with each arm's Validity, so that line i of Validity corresponds to the arm's
// finding i. It derives missing findings from lines and missing lines from findings, and drops findings for unknown
// arms. [Open] and [Writer.WriteSummary] call it. A program that decodes summary.json directly should also call it.
func (s *Summary) FillFindings() {
	byArm := map[string][]Finding{}
	for _, f := range s.Findings {
		byArm[f.Arm] = append(byArm[f.Arm], f.normalized())
	}

	s.Arms = slices.Clone(s.Arms)
	s.Findings = []Finding{}
	for i := range s.Arms {
		arm := &s.Arms[i]
		typed := byArm[arm.Name]
		both := min(len(typed), len(arm.Validity))
		s.Findings = append(append(s.Findings, typed...), classify(arm, arm.Validity[both:])...)
		for _, f := range typed[both:] {
			arm.Validity = append(slices.Clip(arm.Validity), f.Line())
		}
	}
}

// classify turns lines of an arm's Validity into findings.
func classify(arm *Arm, lines []string) []Finding {
	findings := make([]Finding, len(lines))
	for i, line := range lines {
		f := ParseFinding(line)
		if f.Code == finding.Other && f.Severity.Fails() && arm.Safety.Violated() {
			f.Severity = SeverityUnsafe // violation messages have no fixed wording to match
		}
		f.Arm = arm.Name
		findings[i] = f
	}
	AttributeOverload(findings)
	return findings
}

// ParseFinding converts a line of [Arm.Validity] or [Host.Notes] to a finding. An unrecognized message gets the code
// "other". The prefix of the line determines whether the finding is a warning or a note.
func ParseFinding(line string) Finding {
	severity, text := cutSeverity(line)
	code, run, values := finding.Parse(text)
	f := NewFinding(FindingCode(code), run, values)
	switch {
	case severity != SeverityInvalid:
		f.Severity = severity
	case !f.Severity.Fails() && code != finding.NullMachine: // older releases stored this note without a prefix
		f.Severity = SeverityInvalid
	case f.Severity == SeverityOverload:
		reasons, _ := values[finding.Detail].(string)
		for reason := range strings.SplitSeq(reasons, "; ") {
			if code, _, _ := finding.Parse(reason); finding.Of(code).Noise {
				f.Severity, f.Values[finding.Noisy] = SeverityInvalid, true
			}
		}
	}

	return f
}

// cutSeverity splits a line of Validity into the severity given by its prefix and the message.
func cutSeverity(line string) (Severity, string) {
	for _, severity := range []Severity{SeverityWarning, SeverityNote} {
		if text, ok := strings.CutPrefix(line, severity.prefix()); ok {
			return severity, text
		}
	}
	return SeverityInvalid, line
}

// AttributeOverload adjusts the severities of one arm's findings to distinguish overload from measurement failure.
//
// A phase was overloaded if operations queued up (they were shed, timed out or fell behind schedule) and host
// interference was small compared with the median response time. A lagging load generator can cause the same symptoms,
// but then send lag dominates the response time. Backpressure cannot cause send lag, because the generator sheds
// operations instead of waiting.
//
// In an overloaded run, the findings caused by queueing get SeverityOverload. Send lag above the absolute limit of 1 ms
// is downgraded to a warning. So is generator lag that is too small to explain the backlog, because saturated nodes
// delay a generator on the same host.
func AttributeOverload(findings []Finding) {
	type phase struct {
		run int
		at  string
	}
	phaseOf := func(f Finding) phase {
		at, _ := f.Values[finding.At].(string)
		return phase{f.Run, at}
	}
	queued := map[phase]bool{}
	noisy := map[phase]bool{}
	backlog := map[phase]bool{}
	overloaded := map[int]bool{}
	for _, f := range findings {
		if f.Values[finding.Backlog] == true && f.showsQueueing() {
			backlog[phaseOf(f)] = true
		}
	}

	harmless := func(f Finding) bool {
		late := f.Code == finding.GeneratorLate || f.Code == finding.GeneratorPaused
		return f.Code == finding.LateSends || (late && backlog[phaseOf(f)] && f.Values[finding.Fault] == nil)
	}
	for _, f := range findings {
		if p := phaseOf(f); f.Values[finding.Fault] == nil {
			queued[p] = queued[p] || f.showsQueueing()
			noisy[p] = noisy[p] || (f.Noise() && !harmless(f)) || f.Code == finding.ClientLimit
		}
	}

	maps.DeleteFunc(queued, func(p phase, is bool) bool { return !is || noisy[p] })
	for p := range queued {
		overloaded[p.run] = true
	}

	for i, f := range findings {
		switch p := phaseOf(f); {
		case f.Severity != SeverityInvalid:
		case harmless(f) && queued[p]:
			findings[i].Severity = SeverityWarning
		case finding.Of(string(f.Code)).Symptom && overloaded[f.Run] && !noisy[p]:
			findings[i].Severity = SeverityOverload
		}
	}
}

func (f Finding) showsQueueing() bool {
	if !f.Severity.Fails() || f.Values[finding.Refused] == true {
		return false
	}
	shed, _ := f.Values["shed"].(float64)
	return shed > 0 || f.Code == finding.RateNotAchieved || f.Code == finding.FollowerBehind ||
		(f.Code == finding.NoneAcknowledged && f.Values[finding.At] == nil) // an operational step may cause an outage
}

var findingCodeForm = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,63}$`)

// validate checks that a finding is well-formed. It accepts unknown codes.
func (f Finding) validate(at string, arms map[string]bool) error {
	switch {
	case !findingCodeForm.MatchString(string(f.Code)):
		return fmt.Errorf("%s.code: %.80q is not 1 to 64 lowercase letters, digits and hyphens", at, f.Code)
	case f.Severity.Fails() && f.Severity != SeverityUnsafe && f.Severity != SeverityInvalid &&
		f.Severity != SeverityOverload:
		return fmt.Errorf("%s.severity: %.80q is not unsafe, invalid, overload, warning or note", at, f.Severity)
	case !arms[f.Arm]:
		return fmt.Errorf("%s.arm: %.80q is not an arm of this result", at, f.Arm)
	case f.Run < 0:
		return fmt.Errorf("%s.run: %d < 0", at, f.Run)
	case len(f.Values) > findingValuesMax:
		return fmt.Errorf("%s.values: %d values, the maximum is %d", at, len(f.Values), findingValuesMax)
	}

	for _, name := range slices.Sorted(maps.Keys(f.Values)) {
		switch value := f.Values[name].(type) {
		case []any, map[string]any:
			return fmt.Errorf("%s.values.%.80s: not a number, string or boolean", at, name)
		case string:
			if len(value) > findingTextMax {
				return fmt.Errorf("%s.values.%.80s: %d bytes, the maximum is %d", at, name, len(value), findingTextMax)
			}
		}
	}

	return nil
}
