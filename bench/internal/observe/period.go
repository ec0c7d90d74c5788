package observe

import (
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Period is the record of the operations that were scheduled in a part of one run. [Pool] summarizes periods.
type Period struct {
	Duration time.Duration
	Acked    float64 // the achieved rate times the duration
	All      loadgen.Totals
	Regions  []RegionTotals `json:",omitempty"` // All by the region of the clients
	Findings []result.Finding
	// WithoutCPUWait and RegionsWithoutCPUWait are nil unless [Period.BoundCPUWait] has set them.
	WithoutCPUWait        *loadgen.Totals `json:",omitempty"`
	RegionsWithoutCPUWait []RegionTotals  `json:",omitempty"`

	// The remaining fields are set only for a steady phase.
	Run         *result.SteadyRun
	Disturbed   time.Duration
	Undisturbed loadgen.Totals // of the operations that were due in the rest of the time
	StallMin    time.Duration

	UndisturbedRegions []RegionTotals `json:",omitempty"`
}

// PeriodOf returns the record and the statistics of the operations scheduled in [from, to).
func PeriodOf(ops Ops, from, to time.Duration) (Period, loadgen.Stats) {
	h := ops.histograms(from, to)
	s := h.Stats()
	return Period{Duration: to - from, Acked: s.AchievedPerS * s.DurationS, All: h.Totals()}, s
}

// Record returns the record of the steady phase of one run, and checks its validity conditions (see R16 in
// docs/contributing/rules.md). Each run is checked separately, because pooling would hide a bad run.
func (p SteadyPhase) Record(number int, host *hostwatch.Meter) Period {
	record, whole := PeriodOf(p.Ops, p.From, p.To)
	record.Regions = p.Regions.Totals(p.Ops, p.From, p.To)
	waited := waitedOf(p.Ops, p.From, p.To)

	// Check the phase.
	findings := p.Check(host, p.withoutFinalBacklog(whole))
	if whole.NotOK() > 0 {
		findings = In(number, censoring(p.Ops, p.To, waited), findings...)
	} else {
		findings = p.withRegionalLag(findings, host)
	}
	if !p.Moves {
		findings = append(findings, p.drift()...)
	}
	for _, f := range findings {
		if p.Moves && f.Code == finding.RateNotAchieved {
			f.Values[finding.Detail] = "both are means over the changing rate"
		}
	}
	record.Findings = In(number, nil, findings...)

	// Separate the undisturbed time.
	kept := p.outside(p.Foreign)
	undisturbed := kept.histograms(p.From, p.To)
	record.Disturbed = hostwatch.Total(p.Foreign.Within(p.From, p.To))
	record.Undisturbed = undisturbed.Totals()
	record.UndisturbedRegions = p.Regions.Totals(kept, p.From, p.To)

	// Summarize the run. Its latencies cover the undisturbed time, if enough of that remains.
	record.StallMin = p.stallMin(waited)
	record.Run = &result.SteadyRun{
		Run:          number,
		OfferedPerS:  whole.OfferedPerS,
		AchievedPerS: whole.AchievedPerS,
		Inflated:     Inflated(findings),
		Stalls:       stallsOf(p.Ops, p.From, p.To, record.StallMin),
		Disturbed:    p.Disturbed(),
	}
	latencies := p.latencies(p.Ops, whole, waited)
	if len(p.Foreign.Within(p.From, p.To)) > 0 && !record.Run.Disturbed {
		record.Run.Whole = new(latencies)
		latencies = p.latencies(kept, undisturbed.Stats(), waitedOf(kept, p.From, p.To))
	}
	metric.CopyLatencies(record.Run, &latencies)
	record.Run.Regions = latencies.Regions
	return record
}

// Amend adds what the clients cannot see to a steady phase: the commit rate, and findings about inflated quantiles.
func (p *Period) Amend(committedPerS float64, inflated []result.Finding) {
	p.Run.CommittedPerS = committedPerS
	if q := Inflated(inflated); q != "" && !finding.Inflates(p.Run.Inflated, q) {
		p.Run.Inflated = q
	}
	p.Findings = append(p.Findings, inflated...)
}

// TooDisturbed reports whether too little undisturbed time remains in the steady phases for absolute numbers.
func TooDisturbed(periods []Period) bool {
	var all, disturbed time.Duration
	quotable := false
	for i := range periods {
		p := &periods[i]
		all += p.Duration
		disturbed += p.Disturbed
		quotable = quotable || (p.Run != nil && !p.Run.Disturbed)
	}
	return !quotable || !hostwatch.Enough(all-disturbed, all)
}
