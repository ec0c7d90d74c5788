package loadcommand

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"strings"
	"text/tabwriter"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario/preload"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Report is the command's summary. --json prints it.
type Report struct {
	Options     loadgen.Options   `json:"options"`
	Target      any               `json:"target"` // the target's effective settings
	Leader      string            `json:"leader"`
	SameHost    bool              `json:"same_host"` // client and servers share this host
	Interrupted bool              `json:"interrupted"`
	CPUUsPerOp  float64           `json:"cpu_us_per_op"` // generator CPU time, including the warm-up
	Stats       loadgen.Stats     `json:"stats"`
	Steps       []loadgen.Stats   `json:"steps,omitempty"` // one per step of --steps
	Invalid     []string          `json:"invalid"`
	Warnings    []string          `json:"warnings,omitempty"`
	Verified    *check.LostReport `json:"verified,omitempty"`
	Failures    []string          `json:"failures,omitempty"` // errors during or after the measurement

	Preload  loadgen.PreloadProgress `json:"preload,omitzero"`
	Workload string                  `json:"workload,omitempty"` // the name of --workload

	Thresholds *Thresholds `json:"thresholds,omitempty"` // absent without --threshold, or if the load did not finish

	findings         []result.Finding
	tolerated        int64 // errors that the thresholds allow
	disturbed        bool  // by other processes, or by long pauses of the host
	otherwiseInvalid bool  // for a reason other than errors
}

// fail records an error in the report.
func (r *Report) fail(err error) { r.Failures = append(r.Failures, exit.OneLine(err).Error()) }

// stoppedBy invalidates a measurement that ended early. If it had not begun, err is the only reason.
func (r *Report) stoppedBy(err error) {
	if r.Stats.Offered == 0 {
		r.Invalid = nil
	}
	r.Invalid = append(r.Invalid, err.Error())
	r.otherwiseInvalid = true
}

func newReport(r *loadRun, interrupted bool, cpu time.Duration) Report {
	report := Report{
		Options:     r.generator.Options(),
		Target:      r.target.Settings(),
		Leader:      r.target.Leader(),
		SameHost:    sameHost(r.flags.addrs),
		Interrupted: interrupted,
		Stats:       r.histograms.Stats(),
		Workload:    r.flags.workload.Label(),
		Preload:     r.generator.Counters().Preload,
	}
	report.Stats.Closed = r.opts.Closed
	report.Stats.Self = r.generator.Self()
	report.disturbed = len(r.host.Between(report.Stats.From, report.Stats.To).Foreign()) > 0
	report.tolerated = gate.ToleratedErrors(r.flags.thresholds, analysis.Samples(&result.Result{}, new(report.arm())))
	report.add("", r.host.Check(report.Stats))
	report.add("", r.host.Between(report.Stats.From, report.Stats.To).Interruptions())
	if report.SameHost {
		report.add("", hostwatch.Unsupported())
	}

	p50, ns := report.Stats.ServiceUs.P50, float64(r.fastest.ns.Load())
	if p50 != nil && 1000**p50 < finding.QueueingMin*ns {
		report.add("", []result.Finding{result.NewFinding(finding.ConcurrencyLimit, 0,
			finding.Values{"clients": report.Options.Clients, "ratio": 1000 * *p50 / ns})})
	}

	if !r.flags.allowMisses {
		suggestPreload := !r.opts.Workload.Preload || r.opts.PreloadWithin > 0
		report.add("", preload.JudgeReads(report.Stats.Hits, report.Stats.Misses, suggestPreload))
	}
	if c := report.Stats.Connections; r.opts.Closed && c.DepthMax == 1 && 10*c.Max < 9*r.opts.Clients {
		detail := fmt.Sprintf("%d clients used only %d connections; check --conns and the server's connection limit",
			r.opts.Clients, c.Max)
		report.add("", []result.Finding{result.NewFinding(finding.GeneratorLimit, 0, finding.Values{finding.Detail: detail})})
	}
	if r.steps != nil {
		report.judgeSteps(r.steps.Stats(), r.host)
	}
	if offered := r.generator.Counters().Offered; offered > 0 {
		report.CPUUsPerOp = float64(cpu.Nanoseconds()) / 1000 / float64(offered)
	}

	return report
}

// add appends each finding to r.Invalid or r.Warnings, depending on its severity.
func (r *Report) add(prefix string, findings []result.Finding) {
	result.TolerateErrors(findings, r.tolerated)
	r.findings = append(r.findings, findings...)
	r.otherwiseInvalid = r.otherwiseInvalid || !result.FailOnlyByErrors(findings)
	for _, f := range findings {
		if f.Severity.Fails() {
			r.Invalid = append(r.Invalid, prefix+f.String())
		} else {
			r.Warnings = append(r.Warnings, prefix+f.String())
		}
	}
}

// judgeSteps adds the results of each rate step. One invalid step invalidates the whole measurement, because the totals
// may hide the problem.
func (r *Report) judgeSteps(steps []loadgen.Stats, host *hostwatch.Meter) {
	r.Steps = steps
	for i, s := range steps {
		if s.Offered == 0 {
			continue // the step or the run ended before its first operation was due
		}
		r.add(fmt.Sprintf("step %d: ", i+1), host.Check(s))
	}
}

func sameHost(addrs []string) bool {
	for _, addr := range addrs {
		if _, rest, isURL := strings.Cut(addr, "://"); isURL {
			addr = rest
		}
		host, _, _ := net.SplitHostPort(addr)
		if ip := net.ParseIP(host); host == "localhost" || (ip != nil && ip.IsLoopback()) {
			return true
		}
	}
	return false
}

// processCPU returns this process's CPU time, or 0 if it is unavailable.
func processCPU() time.Duration {
	var usage unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &usage); err != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// exit returns an error that carries only the exit code. The report has already printed the cause.
func (r Report) exit() error {
	switch {
	case r.Verified != nil && r.Verified.Verdict() == check.VerdictViolation:
		return exit.Error{Code: exit.Unsafe}
	case r.Interrupted:
		return exit.Error{Code: exit.Interrupted}
	case len(r.Failures) > 0:
		return exit.Error{Code: exit.RunError}
	case r.otherwiseInvalid, r.Verified != nil && r.Verified.Verdict() != check.VerdictOK:
		return exit.Error{Code: exit.Invalid}
	case r.Thresholds != nil && r.Thresholds.Outcome == result.GateFailed:
		return exit.Error{Code: exit.Threshold}
	case len(r.Invalid) > 0:
		return exit.Error{Code: exit.Invalid}
	case r.Thresholds != nil && r.Thresholds.Outcome == result.GateInconclusive:
		return exit.Error{Code: exit.Inconclusive}
	}
	return nil
}

func (r Report) json(w io.Writer) {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(r); err != nil {
		fmt.Fprintf(w, "%v\n", err) // unreachable: the report is always encodable
	}
}

// figures prints the measurements with a single write to w.
func (r Report) figures(w io.Writer) {
	var b strings.Builder
	r.head(&b)
	r.table(&b)
	r.stepTable(&b)
	r.counts(&b)
	fmt.Fprint(w, b.String())
}

// verdicts prints the verification result and the validity of the measurements.
func (r Report) verdicts(w io.Writer) {
	var b strings.Builder
	r.verdict(&b)
	fmt.Fprint(w, b.String())
}

func (r Report) head(b *strings.Builder) {
	if r.Workload != "" {
		fmt.Fprintf(b, "workload %s, ", r.Workload)
	}

	o := r.Options
	if o.Closed {
		fmt.Fprintf(b, "closed loop, %d clients (service time only, without queueing delay)", o.Clients)
	} else {
		fmt.Fprintf(b, "open loop, %s", o.ScheduleText())
	}

	w := o.Workload
	keys := fmt.Sprintf("%d keys %s", w.Keys, w.KeyDist)
	if w.KeyDist == loadgen.KeysHashed || (w.KeyDist == loadgen.KeysLatest && w.Scatter) {
		keys = "a new key per write, scattered"
	} else if w.KeyDist.Inserts() {
		keys = "a new key per write, ascending"
	}
	if w.KeyDist == loadgen.KeysHotspot {
		keys += fmt.Sprintf(" (%.4g %% of operations on %.4g %% of them)", 100*w.HotspotOps, 100*w.HotspotKeys)
	}
	if w.Scatter && !w.KeyDist.Inserts() {
		keys += ", scattered"
	}
	if w.HotShare > 0 {
		keys += fmt.Sprintf(" with %.4g %% on one", 100*w.HotShare)
	}

	mix := fmt.Sprintf("%.4g %% reads", 100*w.ReadShare)
	if w.IncrShare+w.CASShare > 0 {
		mix += fmt.Sprintf(", %.4g %% INCR, %.4g %% CAS", 100*w.IncrShare, 100*w.CASShare)
	}

	fmt.Fprintf(b, ", %.3g s after %v warm-up, payload %s, %s, %s, seed %d\n",
		r.Stats.DurationS, o.Warmup, w.PayloadText(), keys, mix, o.Seed)
	if r.Preload.Keys > 0 {
		fmt.Fprintf(b, "preloaded %v in %.1f s, not measured\n", r.Preload, r.Preload.Took.Seconds())
	}
	if r.Stats.Connections.N > 0 {
		fmt.Fprintln(b, r.Stats.Connections)
	}

	fmt.Fprintf(b, "leader at the end %s", cmp.Or(r.Leader, "none"))
	if r.SameHost {
		b.WriteString("; client and servers share this host")
	}
	if target, ok := r.Target.(fmt.Stringer); ok && target.String() != "" {
		fmt.Fprintf(b, "\n%s", target)
	}
	b.WriteString("\n\n")
}

func (r Report) table(b *strings.Builder) {
	t := tabwriter.NewWriter(b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "\tn\tmin\tp50\tp90\tp95\tp99\tp99.9\tmax\t")
	row := func(name string, q loadgen.Quantiles, censored bool) {
		most := latency(q.Max)
		if censored {
			most = ">" + most
		}
		fmt.Fprintf(t, "%s\t%d\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t\n", name, q.N, latency(q.Min), latency(q.P50),
			latency(q.P90), latency(q.P95), latency(q.P99), latency(q.P999), most)
	}

	s := r.Stats
	censored := s.Censored > 0 || s.Capped > 0
	row("response", s.ResponseUs, censored)
	if s.ReadResponseUs.N > 0 {
		row("reads", s.ReadResponseUs, censored)
		row("writes", s.WriteResponseUs, censored)
	}

	row("service", s.ServiceUs, s.Capped > 0)
	row("send lag", s.SendLagUs, false)
	if s.Failed > 0 {
		row("failed", s.FailedUs, false)
	}
	if s.Unknown > 0 {
		row("unknown", s.UnknownUs, true)
	}
	_ = t.Flush() // a strings.Builder does not fail
}

// stepTable prints the response times of each step.
func (r Report) stepTable(b *strings.Builder) {
	if len(r.Steps) == 0 {
		return
	}

	b.WriteByte('\n')
	t := tabwriter.NewWriter(b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "step\toffered\tachieved\tnot ok\tlag p99\tp50\tp99\tmax\t")
	for i, s := range r.Steps {
		most := latency(s.ResponseUs.Max)
		if s.Censored > 0 || s.Capped > 0 {
			most = ">" + most
		}
		fmt.Fprintf(t, "%d\t%.1f/s\t%.1f/s\t%d\t%s\t%s\t%s\t%s\t\n", i+1, s.OfferedPerS, s.AchievedPerS,
			s.NotOK(), latency(s.SendLagUs.P99), latency(s.ResponseUs.P50), latency(s.ResponseUs.P99), most)
	}

	if more := len(r.Options.Steps) - loadgen.StepsReportedMax; more > 0 {
		fmt.Fprintf(t, "and %d more\t\n", more)
	}
	_ = t.Flush() // a strings.Builder does not fail
}

// latency formats microseconds with three significant digits, or as "-" if the sample was too small.
func latency(us *float64) string {
	switch {
	case us == nil:
		return "-"
	case *us < 1000:
		return fmt.Sprintf("%.0fµs", *us)
	case *us < 1e6:
		return fmt.Sprintf("%.*fms", decimals(*us/1000), *us/1000)
	default:
		return fmt.Sprintf("%.*fs", decimals(*us/1e6), *us/1e6)
	}
}

func decimals(v float64) int {
	switch {
	case v < 10:
		return 2
	case v < 100:
		return 1
	}
	return 0
}

func (r Report) counts(b *strings.Builder) {
	s := r.Stats
	fmt.Fprintf(b, "\noffered %.1f/s  achieved %.1f/s  ok %d  failed %d  unknown %d  shed %d\n",
		s.OfferedPerS, s.AchievedPerS, s.OK, s.Failed, s.Unknown, s.Shed)
	fmt.Fprintf(b, "attempts %d  redirects %d  late sends %d  generator CPU %.1f µs/op\n",
		s.Attempts, s.Redirects, s.Late, r.CPUUsPerOp)

	if s.Held > 0 {
		fmt.Fprintf(b, "writes held in the backlog %d\n", s.Held)
	}
	if s.Hits+s.Misses > 0 {
		fmt.Fprintf(b, "read hits %d  misses %d\n", s.Hits, s.Misses)
	}
	if all := s.Swapped + s.Unswapped; all > 0 {
		fmt.Fprintf(b, "CAS swapped %d  changed nothing %d (%.3g %%, counted as ok)\n",
			s.Swapped, s.Unswapped, 100*float64(s.Unswapped)/float64(all))
	}
	if s.Self != nil {
		longest := s.Self.GCPauseMaxUs
		fmt.Fprintf(b, "generator GC pauses %d, longest %s  wall clock step %.1f ms\n",
			s.Self.GCPauses, latency(&longest), s.Self.ClockStepUs/1000)
	}
	if s.Reasons != nil {
		for _, reason := range *s.Reasons {
			fmt.Fprintf(b, "  %s\n", reason)
		}
	}
	if s.Censored > 0 {
		fmt.Fprintf(b, "%d unsuccessful operations count in the response time as at least their timeout of %v\n",
			s.Censored, r.Options.Timeout)
	}

	if s.Capped > 0 {
		fmt.Fprintf(b, "%d latencies exceed the histogram range of %v\n", s.Capped, loadgen.HistogramMax)
	}
}

func (r Report) verdict(b *strings.Builder) {
	if v := r.Verified; v != nil {
		fmt.Fprintf(b, "verified: %d keys read back, %d acknowledged writes, lost: %d", v.Keys-v.Unread, v.Acked, v.Lost)
		fmt.Fprintf(b, ", phantom: %d, unread keys: %d, unrecorded operations: %d → %s\n",
			v.Phantom, v.Unread, v.Dropped, v.Verdict())
		for _, example := range v.Examples {
			fmt.Fprintf(b, "  %s\n", example)
		}
	}

	if r.Interrupted {
		b.WriteString("INTERRUPTED: these are partial results\n")
	}

	for _, failure := range r.Failures {
		fmt.Fprintf(b, "ERROR: %s\n", failure)
	}
	for _, warning := range r.Warnings {
		fmt.Fprintf(b, "warning: %s\n", warning)
	}

	for _, reason := range r.Invalid {
		fmt.Fprintf(b, "INVALID: %s\n", reason)
	}
	if len(r.Invalid)+len(r.Failures) == 0 && !r.Interrupted {
		b.WriteString("VALID: the generator kept its schedule\n")
	}
	if r.Thresholds != nil {
		for _, line := range r.Thresholds.Lines {
			fmt.Fprintf(b, "threshold: %s\n", line)
		}
	}
}
