package result

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/valid"
)

// SaturationFile has one row per attempt of a saturation search. Other results do not have this file.
const SaturationFile = "saturation.csv"

// The outcomes of one attempt to sustain a rate.
const (
	OutcomeHeld    = "held"    // the rate was sustained within the SLO, and the generator was on time
	OutcomeMissed  = "missed"  // the system exceeded the SLO or did not sustain the rate
	OutcomeInvalid = "invalid" // the generator was late or the host was disturbed; says nothing about the system
)

// The reasons why a search stopped.
const (
	BoundSystem    = "system"    // the system did not sustain the next rate
	BoundGenerator = "generator" // the attempt at the next rate was invalid, so the knee is a lower bound
	BoundRange     = "range"     // the highest rate was sustained or the time ran out, so the knee is a lower bound
)

// The causes that made a knee a lower bound.
const (
	CauseGenerator = "generator" // send lag may explain the miss at the next rate
	CauseHost      = "host"      // the host was disturbed during the miss at the next rate
	CauseLoad      = "load"      // the load saturated its own host or network link during the miss at the next rate
	CauseRate      = "rate"      // saturation.to was sustained
	CauseDisk      = "disk"      // the data of a higher rate would not fit on the disk
	CauseTime      = "time"      // saturation.time_max passed
)

// MethodDescent is the [Saturation.Method] that lowers the rate of a running load until its last ConfirmS seconds meet
// the limit.
const MethodDescent = "descent"

// The phases of a run that includes a saturation search.
const (
	SaturationSearch = "search"
	SaturationShare  = "share" // latency measurement at a fraction of the knee
)

// Saturation is the latency-throughput curve of an arm, with its knee: the highest offered rate that was sustained.
type Saturation struct {
	// MaxPerS is the median of the runs' knees, or 0 if no run has one.
	MaxPerS float64 `json:"max_per_s"`
	// ConfirmS is the duration for which each knee was sustained. If it is 0, each knee was sustained only for the
	// duration saturation.hold.
	ConfirmS float64 `json:"confirm_s,omitempty"`
	// Method is how the rate that lasts for ConfirmS was found: descent, for a falling load. It is absent if ConfirmS is
	// 0, and in results of earlier releases, which tried one constant rate after another.
	Method string `json:"method,omitempty"`
	// SLOP99Us is the limit for the p99 response time.
	SLOP99Us float64 `json:"slo_p99_us"`
	// Step is the resolution of the knee: the ratio between adjacent rates of the search, or more if the search bracketed
	// the knee less closely.
	Step float64 `json:"step"`
	Knee Median  `json:"knee_per_s"` // median over the runs that found a knee
	// LowerBound is set if, in any run, the load generator, the host, the range of rates or the time limited the search.
	LowerBound bool               `json:"knee_is_lower_bound"`
	Runs       []SaturationRun    `json:"runs"`
	Points     []SaturationPoint  `json:"points"`
	Shares     []SaturationShares `json:"shares"`
	// WholeShares is Shares over all of the time. It is set if an attempt omitted disturbed time.
	WholeShares []SaturationShares `json:"whole_shares,omitempty"`
}

// SaturationRun is the result of the search in one run.
type SaturationRun struct {
	Run      int      `json:"run"`
	KneePerS *float64 `json:"knee_per_s"` // null if the first rate was not sustained
	NextPerS *float64 `json:"next_per_s"` // the lowest rate that was not sustained, or null
	Bound    string   `json:"bound"`      // system, generator or range
	Why      string   `json:"why"`        // human-readable reason why NextPerS failed
	// Cause is why the knee is a lower bound: generator, host, load, rate, disk or time. It is absent if Bound is system,
	// and in results of earlier releases.
	Cause string `json:"cause,omitempty"`
	// FlatToPerS is set if the limit lies on a flat part of the curve. The cluster served this rate, far above the knee,
	// with at most twice the limit. A repeat can have its knee anywhere between the two.
	FlatToPerS float64 `json:"flat_to_per_s,omitempty"`
	// BurstPerS is the highest rate sustained in a short attempt. It is set only if the run went on to confirm the knee.
	BurstPerS *float64 `json:"burst_per_s,omitempty"`
	// WholePerS is the highest rate up to the knee that was sustained without omitting disturbed time, or 0. A gate passes
	// only on it.
	WholePerS *float64 `json:"whole_per_s,omitempty"`
}

// SaturationPoint summarizes one offered rate with medians over its short attempts. Attempts in which the load
// generator lagged are counted, but excluded from the medians.
type SaturationPoint struct {
	OfferedPerS  float64 `json:"offered_per_s"`
	AchievedPerS float64 `json:"achieved_per_s"`
	P50Us        float64 `json:"p50_us"`
	P99Us        float64 `json:"p99_us"`
	P50OverUs    Median  `json:"p50_over_us"` // P50Us with its confidence interval
	P99OverUs    Median  `json:"p99_over_us"`
	Runs         int     `json:"runs"` // runs that offered the rate
	Held         int     `json:"held"` // number of attempts with each outcome
	Missed       int     `json:"missed"`
	Invalid      int     `json:"invalid"`
}

// SaturationShares holds the latency at a fraction of the knee, as medians over runs. Each run uses its own knee.
type SaturationShares struct {
	Share        float64 `json:"share"`
	OfferedPerS  Median  `json:"offered_per_s"`
	AchievedPerS Median  `json:"achieved_per_s"`
	P50Us        Median  `json:"p50_us"`
	P99Us        Median  `json:"p99_us"`
	P999Us       Median  `json:"p999_us"`
	MaxUs        float64 `json:"max_us"` // the maximum over all runs
	// ReadP50Us and the following medians separate reads from writes. They are omitted unless the load has both.
	ReadP50Us  Median `json:"read_p50_us,omitzero"`
	ReadP99Us  Median `json:"read_p99_us,omitzero"`
	WriteP50Us Median `json:"write_p50_us,omitzero"`
	WriteP99Us Median `json:"write_p99_us,omitzero"`
}

// OverRuns maps each Median field to a function that extracts its per-run value from a row. A negative value means that
// the row has no measurement.
func (s *SaturationShares) OverRuns() map[*Median]func(*SaturationRow) float64 {
	return map[*Median]func(*SaturationRow) float64{
		&s.OfferedPerS:  func(r *SaturationRow) float64 { return r.OfferedPerS },
		&s.AchievedPerS: func(r *SaturationRow) float64 { return r.AchievedPerS },
		&s.P50Us:        func(r *SaturationRow) float64 { return r.P50Us },
		&s.P99Us:        func(r *SaturationRow) float64 { return r.P99Us },
		&s.P999Us:       func(r *SaturationRow) float64 { return r.P999Us },
		&s.ReadP50Us:    func(r *SaturationRow) float64 { return r.ReadP50Us },
		&s.ReadP99Us:    func(r *SaturationRow) float64 { return r.ReadP99Us },
		&s.WriteP50Us:   func(r *SaturationRow) float64 { return r.WriteP50Us },
		&s.WriteP99Us:   func(r *SaturationRow) float64 { return r.WriteP99Us },
	}
}

// SaturationRow is a row of saturation.csv: one attempt at one rate, in chronological order. A value is -1 if it was
// not measured or its sample is too small.
type SaturationRow struct {
	Arm          string  `csv:"arm"`
	Run          int     `csv:"run"`
	Phase        string  `csv:"phase"`
	Share        float64 `csv:"share"` // the fraction of the knee; -1 during the search
	Attempt      int     `csv:"attempt"`
	RatePerS     float64 `csv:"rate_per_s"`    // the configured rate; the final one if the load fell
	OfferedPerS  float64 `csv:"offered_per_s"` // operations scheduled per second in the window
	AchievedPerS float64 `csv:"achieved_per_s"`
	FromUs       int64   `csv:"from_us"`
	ToUs         int64   `csv:"to_us"`
	N            int64   `csv:"n"`
	P50Us        float64 `csv:"p50_us"`
	P90Us        float64 `csv:"p90_us"`
	P99Us        float64 `csv:"p99_us"`
	P999Us       float64 `csv:"p999_us"`
	MaxUs        float64 `csv:"max_us"`
	ServiceP50Us float64 `csv:"service_p50_us"`
	ServiceP99Us float64 `csv:"service_p99_us"`
	SendLagP99Us float64 `csv:"send_lag_p99_us"`
	Late         int64   `csv:"late"` // operations sent more than 1 ms late
	OK           int64   `csv:"ok"`
	Failed       int64   `csv:"failed"`
	Unknown      int64   `csv:"unknown"`
	Shed         int64   `csv:"shed"`
	BacklogFrom  int64   `csv:"backlog_from"` // outstanding operations at FromUs
	BacklogTo    int64   `csv:"backlog_to"`   // outstanding operations at ToUs
	Outcome      string  `csv:"outcome"`      // held, missed or invalid
	Why          string  `csv:"why"`          // human-readable reason; empty if held
	// ConfirmS is the duration for which the rate had to last, and 0 for a short attempt. A miss covers less time. The
	// sustained window of a descent may begin at a higher rate than RatePerS, and then overlaps the rows before it.
	ConfirmS float64 `csv:"confirm_s,absent=0"`
	// ReadP50Us and the following columns separate reads from writes. They are -1 unless the load has both.
	ReadP50Us  float64 `csv:"read_p50_us,absent=-1"`
	ReadP99Us  float64 `csv:"read_p99_us,absent=-1"`
	WriteP50Us float64 `csv:"write_p50_us,absent=-1"`
	WriteP99Us float64 `csv:"write_p99_us,absent=-1"`
}

// WriteSaturation writes saturation.csv. Call it before WriteSummary.
func (w *Writer) WriteSaturation(rows []SaturationRow) error {
	w.saturation = slices.Clone(rows)
	return writeCSV(w, SaturationFile, rows)
}

// SetWholeShares provides the attempts at fractions of the knee over all of their time. Call it before WriteSummary.
// Without them, benchfmt.txt has only the medians of an arm that has [Saturation.WholeShares].
func (w *Writer) SetWholeShares(rows []SaturationRow) { w.wholeShares = slices.Clone(rows) }

// readSaturation reads saturation.csv if the summary has a search, and checks it against the summary.
func (r *Result) readSaturation() (err error) {
	if !slices.ContainsFunc(r.Summary.Arms, func(a Arm) bool { return a.Saturation != nil }) {
		return nil
	}
	if r.Saturation, err = readCSV[SaturationRow](r, SaturationFile); err != nil {
		return err
	}

	for i, row := range r.Saturation {
		line := i + 2
		switch {
		case !r.arms[row.Arm]:
			return unknownArm(SaturationFile, line, row.Arm)
		case row.Phase != SaturationSearch && row.Phase != SaturationShare:
			return fileErrorf(SaturationFile, line, "phase", "%q is not %s or %s", row.Phase, SaturationSearch,
				SaturationShare)
		case row.Outcome != OutcomeHeld && row.Outcome != OutcomeMissed && row.Outcome != OutcomeInvalid:
			return fileErrorf(SaturationFile, line, "outcome", "%q is not %s, %s or %s", row.Outcome, OutcomeHeld,
				OutcomeMissed, OutcomeInvalid)
		}
	}

	return nil
}

func (s *Saturation) validate(at string) error {
	if s == nil {
		return nil
	}

	var errs valid.Errors
	fault := func(ok bool, format string, args ...any) {
		errs.Check(ok, at+format, args...)
	}
	finite := func(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) && x >= 0 }
	fault(finite(s.MaxPerS), ".max_per_s: %v is not a valid rate", s.MaxPerS)

	for i, run := range s.Runs {
		known := run.Bound == BoundSystem || run.Bound == BoundGenerator || run.Bound == BoundRange
		fault(known, ".runs[%d].bound: %q is not %s, %s or %s", i, run.Bound, BoundSystem, BoundGenerator, BoundRange)
		fault(run.KneePerS == nil || run.NextPerS == nil || *run.KneePerS < *run.NextPerS,
			".runs[%d]: the knee is not below the next rate", i)
	}

	before := 0.0
	for i, p := range s.Points {
		fault(finite(p.AchievedPerS) && finite(p.P50Us) && finite(p.P99Us), ".points[%d]: a value is not finite", i)
		fault(p.OfferedPerS > before, ".points[%d].offered_per_s: %v is not above %v", i, p.OfferedPerS, before)
		fault(p.P50Us <= p.P99Us, ".points[%d].p99_us: %v is below p50 %v", i, p.P99Us, p.P50Us)
		before = p.OfferedPerS
	}
	return errs.Err()
}

// saturation adds an arm's saturation results to summary.csv.
func (t *summaryTable) saturation(arm Arm) {
	s := arm.Saturation
	if s == nil {
		return
	}

	t.number(arm.Name, "saturation", "", "max", "1/s", s.MaxPerS)
	t.number(arm.Name, "saturation", "", "slo_p99", "us", s.SLOP99Us)
	for _, p := range s.Points {
		subject := "offered=" + formatFloat(p.OfferedPerS)
		t.number(arm.Name, "saturation", subject, "achieved", "1/s", p.AchievedPerS)
		t.number(arm.Name, "saturation", subject, "response_p50", "us", p.P50Us)
		t.number(arm.Name, "saturation", subject, "response_p99", "us", p.P99Us)
	}

	for _, p := range s.Shares {
		subject := "share=" + formatFloat(p.Share)
		t.median(arm.Name, "saturation", subject, "offered", "1/s", p.OfferedPerS)
		t.median(arm.Name, "saturation", subject, "response_p50", "us", p.P50Us)
		t.median(arm.Name, "saturation", subject, "response_p99", "us", p.P99Us)
		t.median(arm.Name, "saturation", subject, "read_response_p50", "us", p.ReadP50Us)
		t.median(arm.Name, "saturation", subject, "read_response_p99", "us", p.ReadP99Us)
		t.median(arm.Name, "saturation", subject, "write_response_p50", "us", p.WriteP50Us)
		t.median(arm.Name, "saturation", subject, "write_response_p99", "us", p.WriteP99Us)
	}
}

// saturation writes one line for each run's knee, so that benchstat treats each run as one sample.
func (b *benchWriter) saturation(arm Arm) {
	if arm.Saturation == nil {
		return
	}
	for _, run := range arm.Saturation.Runs {
		if run.lowered() {
			if *run.WholePerS == 0 {
				b.printf("# %s, run %d: the knee is unknown, because the host was busy\n", arm.Name, run.Run)
				continue
			}
			b.printf("# %s, run %d: the knee is a lower bound, because the host was busy\n", arm.Name, run.Run)
			run.KneePerS = run.WholePerS
		}
		b.record("Knee"+subNames(arm.Name), 1, metric.Knee, &run)
	}
}

// shareRows returns the attempts from which the CI files have an arm's latencies at fractions of the knee: the last one
// of each run, over all of its time.
func (w *Writer) shareRows(arm *Arm) (rows []SaturationRow) {
	all := w.saturation
	if s := arm.Saturation; s != nil && len(s.WholeShares) > 0 {
		if len(w.wholeShares) == 0 {
			return medianRows(arm.Name, s.WholeShares)
		}
		all = w.wholeShares
	}

	for _, row := range all {
		if row.Arm == arm.Name && row.Phase == SaturationShare {
			rows = slices.DeleteFunc(rows, func(r SaturationRow) bool { return r.Run == row.Run && r.Share == row.Share })
			rows = append(rows, row)
		}
	}
	return rows
}

// medianRows returns one row with the medians of each fraction of the knee.
func medianRows(arm string, shares []SaturationShares) (rows []SaturationRow) {
	value := func(m Median) float64 { return *cmp.Or(m.Median, new(-1.0)) }
	for _, s := range shares {
		rows = append(rows, SaturationRow{
			Arm:          arm,
			Share:        s.Share,
			AchievedPerS: value(s.AchievedPerS),
			P50Us:        value(s.P50Us),
			P99Us:        value(s.P99Us),
			P999Us:       value(s.P999Us),
			ServiceP50Us: -1,
			ServiceP99Us: -1,
			ReadP50Us:    value(s.ReadP50Us),
			ReadP99Us:    value(s.ReadP99Us),
			WriteP50Us:   value(s.WriteP50Us),
			WriteP99Us:   value(s.WriteP99Us),
		})
	}

	return rows
}

// shares writes one line per row. In a valid result, an invalid attempt is a bound from a busy host, so it stays.
func (b *benchWriter) shares(rows []SaturationRow, verdict Verdict) {
	for i := range rows {
		if r := &rows[i]; r.Outcome != OutcomeInvalid || verdict == VerdictOK {
			b.record("Share"+subNames(r.Arm)+"/share="+formatFloat(r.Share), r.N, metric.Share, r)
		}
	}
}
