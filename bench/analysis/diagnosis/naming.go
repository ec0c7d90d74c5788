package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
)

// Thresholds for reporting a cause as the main cause.
const (
	// A cause is dominant if its share is at least majority, or at least plurality and twice the next cause's share.
	majority, plurality        = 0.5, 0.4
	medianMin           Micros = 2_000  // minimum latency that the cause must add to the median
	tailMin             Micros = 15_000 // minimum latency that the cause must add to the slowest 1% of requests
	// In a short run, a single host stall can account for all of the slowest 1% of requests. A cause without a recorded
	// event, and any further cause, must therefore appear in stallsMin separate stalls, or in one of longStall.
	stallsMin        = 3
	longStall Micros = 500_000
	// A further cause of the median needs secondShare of it and secondMin. A further cause of the slowest 1% needs
	// secondTailMin and as much as the median, because any other cause also widens the distribution.
	secondShare                     = 0.2
	secondMin, secondTailMin Micros = 3_000, 30_000
	// busyFsync is the median log write that the cluster's own heavy writing can explain.
	busyFsync Micros = 15_000
)

// name sets f.Named if the largest cause is dominant and adds at least the minimum latency.
func (f *Finding) name(minimum Micros) {
	top := f.Causes[0]
	dominates := top.Share >= majority || (top.Share >= plurality && top.Share >= 2*f.Causes[1].Share)
	f.Named = top.Code != Unknown && dominates && top.Time >= minimum
}

// unless withdraws the main cause if lacking is true: it clears f.Named, and appends the given reason to the summary.
func (f *Finding) unless(lacking bool, why string) {
	if f.Named && lacking {
		f.Named = false
		f.Summary += fmt.Sprintf(" The largest share, %s, is not named as the cause: %s.", f.Causes[0].Code, why)
	}
}

const notContended = "the CPUs were not contended"

func (f *Finding) nameMedian(l ledgers) {
	code := f.Causes[0].Code
	f.name(medianMin)
	f.unless(code == CPU && !slices.ContainsFunc(l.accountants, func(a *accountant) bool { return a.scarce }),
		notContended)
	f.cost = l.all.of(code)
	for i, c := range f.Causes { // the other resources have conditions
		f.Causes[i].Named = f.Metric == Median && (c.Code == Apply || c.Code == Client) &&
			c.Share >= secondShare && c.Time >= secondMin
	}
}

func (f *Finding) nameTail(l ledgers) {
	top := f.Causes[0]
	f.name(tailMin)
	f.unless(top.Code == CPU && !slices.ContainsFunc(l.accountants, (*accountant).shortOfCPUInTail), notContended)
	hasEvent := slices.Contains([]Code{LinkLoss, GC, Compaction, Snapshot, Election}, top.Code)
	if f.Named {
		stalls := 0
		long := 0
		usual := l.ordinary.of(top.Code)
		for _, a := range l.accountants {
			stalls += a.stalls(top.Code, usual+float64(max(tailMin, top.Time/2)))
			long += a.stalls(top.Code, usual+float64(longStall))
		}
		f.isolated = stalls < stallsMin && long == 0
		f.unless(f.isolated && !hasEvent, fmt.Sprintf("it was seen in fewer than %d separate stalls", stallsMin))
	}

	f.cost = max(0, l.all.of(top.Code)-l.ordinary.of(top.Code))
}

// symptoms lists, for each cause, the causes that it also produces.
var symptoms = map[Code][]Code{
	LargeValues: {CPU, GC, Disk, Compaction, Snapshot, Apply, Window, Batching, LinkDelay, LinkLoss, Client, Election},
	LargeReads:  {CPU, GC, Disk, Apply, LinkDelay, LinkLoss, Client},
	Bandwidth:   {LinkDelay, LinkLoss, Window, Batching, Compaction, Client, Election},
	Pause:       {Client, Election},
	GC:          {CPU, Disk, LinkDelay, Client, Election},
	CPU:         {Election},
	Compaction:  {CPU, Disk},
	Snapshot:    {CPU, Disk, Compaction},
	Apply:       {CPU},
	Window:      {LinkDelay, CPU},
	Batching:    {LinkDelay, CPU, Window},
	LinkLoss:    {Window, LinkDelay},
	Election:    {Client, LinkLoss},
	MemberDown:  {LinkLoss, Election},
	NoLeader:    Codes(),
	NoQuorum:    Codes(),

	CongestionWindow: {Bandwidth, LinkDelay, Window, Batching, Client, Election},
}

// independent reports whether a cause has evidence that the other cause cannot produce.
func (d *Diagnosis) independent(code, other Code, found conditions) bool {
	own := found.find(code)
	switch {
	case own == nil || other == NoQuorum:
		return false
	case own.how == byClientDistance:
		return true
	case code == CPU:
		return own.how == byQuota || (own.how == byOthers && other != GC)
	case code == Disk:
		return own.Time >= busyFsync || other != LargeValues
	case code == LinkLoss:
		return other == LargeReads && own.how == beyondReads
	case code == LinkDelay && other == LinkLoss:
		return slices.ContainsFunc(d.Findings[0].Causes, func(c Cause) bool { return c.Code == code && c.Share >= plurality })
	case code == LinkDelay:
		return other == LargeValues || other == LargeReads || other == GC
	default:
		return code == Pause
	}
}

// settle adds the conditions, and withdraws the causes that are only a side effect of another one.
func (d *Diagnosis) settle(found conditions) {
	if len(found) > 0 {
		d.Findings = append(d.Findings, Finding{
			Metric:  Conditions,
			Causes:  slices.Clone(found),
			Summary: summaryOfConditions,
			cost:    costOfConditions,
		})
	}

	for i := range d.Findings {
		if f := &d.Findings[i]; f.Named && found.find(f.Causes[0].Code) == nil {
			top, reasons := f.Causes[0], conditions(d.Reasons())
			others := reasons.find(top.Code).Metric == f.Metric && slices.ContainsFunc(reasons, func(c Cause) bool {
				return c.Code != top.Code && (f.Metric.ofReads() || !c.Metric.ofReads())
			})
			minor := f.isolated || top.Time < max(secondTailMin, d.Findings[0].Time) ||
				slices.Contains([]Code{LinkDelay, CPU, Window}, top.Code)
			// Background work that saturates the CPUs is the cause of that, however small its own share is.
			background := (top.Code == GC || top.Code == Snapshot) && found.find(CPU) != nil
			f.unless(others && ((f.Metric == Tail && minor && !background) || (f.Metric == Median && top.Time < secondMin) ||
				f.Metric.ofReads()), "another cause can account for it")
			f.unless(top.Code == Pause && found.find(Election) != nil, "it is the reason for the election")
		}
	}

	reasons := d.Reasons()
	for _, symptom := range reasons {
		for _, cause := range reasons {
			if cause.Code != symptom.Code && slices.Contains(symptoms[cause.Code], symptom.Code) &&
				!d.independent(symptom.Code, cause.Code, found) {
				d.withdraw(symptom.Code, cause.Code)
			}
		}
	}
	d.Findings = slices.DeleteFunc(d.Findings, func(f Finding) bool { return len(f.Causes) == 0 })
}

func (d *Diagnosis) withdraw(symptom, cause Code) {
	for i := range d.Findings {
		f := &d.Findings[i]
		f.unless(f.Named && f.Causes[0].Code == symptom, "it can be an effect of "+string(cause))
		for k, c := range f.Causes {
			f.Causes[k].Named = c.Named && c.Code != symptom
		}
		if c := conditions(f.Causes).find(symptom); c != nil && f.Metric == Conditions {
			d.Notes = append(d.Notes, fmt.Sprintf("Not named separately from %s: %s", cause, c.Evidence))
			f.Causes = slices.DeleteFunc(f.Causes, func(c Cause) bool { return !c.Named })
		}
	}
}

// stalls counts the disjoint intervals in which a cause delayed a sampled request by at least us microseconds.
func (a *accountant) stalls(code Code, us float64) (count int) {
	requests := slices.Concat(a.Body, a.Tail)
	slices.SortFunc(requests, func(a, b Request) int { return cmp.Compare(a.Intended, b.Intended) })
	var end Micros
	for i := range requests {
		q := &requests[i]
		took := 0.0
		for _, c := range a.account(q) {
			if c.code == code {
				took += c.us
			}
		}
		if took < us {
			continue
		}
		if q.Intended >= end {
			count++
		}
		end = max(end, q.Done)
	}

	return count
}
