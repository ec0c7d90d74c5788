package hostwatch

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

const (
	// A sample counts as busy if other processes used at least the fraction BusyMin of the [Counted] CPUs.
	BusyMin = 0.25
	// A window counts as disturbed if the host is busy for more than the fraction disturbedMin of it, or pauses for at
	// least longPause. Shorter pauses are usually caused by the load itself, so repeating the run would not avoid them.
	disturbedMin = 0.05
	longPause    = 100 * time.Millisecond
	// Shorter pauses are reported if they make up at least the fraction pausedMin of the time.
	pausedMin = 0.005
	// Steal of at least the fraction withheldMin, outside pauses, lowers the maximum throughput materially.
	withheldMin = 0.1
	// ThrottledMax is the maximum acceptable percentage of throttled cgroup periods. Throttling pauses all processes for
	// the rest of the period, up to 100 ms, so more frequent throttling would dominate the p99.
	ThrottledMax = 1.0
)

// Window holds samples of one or more hosts. Those of each host are in chronological order, and may have gaps.
type Window []Sample

// Length returns the time that the samples of one host cover.
func (w Window) Length() (total time.Duration) {
	for _, s := range w {
		total += s.Length()
	}
	return total
}

// Busy returns the spans in which other processes used at least BusyMin of the [Counted] CPUs of any host.
func (w Window) Busy() []Span { return Merge(w.spansWhere(Sample.isBusy)) }

// spansWhere returns the spans of the matching samples, and joins adjacent ones.
func (w Window) spansWhere(matches func(Sample) bool) (spans []Span) {
	for _, s := range w {
		switch n := len(spans); {
		case !matches(s):
		case n > 0 && spans[n-1].To == s.From:
			spans[n-1].To = s.To
		default:
			spans = append(spans, s.Span)
		}
	}
	return spans
}

// Total returns the summed length of spans.
func Total(spans []Span) (total time.Duration) {
	for _, s := range spans {
		total += s.Length()
	}
	return total
}

func (w Window) pauses() (all []Span) {
	for _, s := range w {
		all = append(all, s.Pauses...)
	}
	return all
}

func (w Window) diskStalls() (all []Span) {
	for _, s := range w {
		all = append(all, s.DiskStalls...)
	}
	return all
}

// Stopped returns the spans in which the host was paused or a disk stalled. They may overlap.
func (w Window) Stopped() []Span { return append(w.pauses(), w.diskStalls()...) }

// Stalls returns the spans in which the host was busy or paused for a long time, a disk stalled, or the hypervisor
// withheld the CPUs. Steal time during pauses does not count, because the load itself can cause throttling.
func (w Window) Stalls() []Span {
	withheld := w.spansWhere(func(s Sample) bool { return s.withheld() >= BusyMin })
	return slices.Concat(w.Busy(), withheld, w.longPauses(), w.diskStalls())
}

func (w Window) longPauses() []Span {
	return slices.DeleteFunc(w.pauses(), func(p Span) bool { return p.Length() < longPause })
}

// withheld returns the steal outside pauses.
func (s Sample) withheld() float64 {
	return max(0, s.Steal-Total(s.Pauses).Seconds()/s.Length().Seconds())
}

// Disturbances returns the evidence that the host may have slowed a measurement.
func (w Window) Disturbances() []result.Finding {
	return w.onEachHost(func(w Window) []result.Finding {
		return slices.Concat(w.busy(), w.stolen(BusyMin), w.paused(math.Inf(1)), w.diskStalled())
	})
}

// CapacityLosses is like Disturbances, but has a lower limit for steal. It is for searches of the maximum throughput.
func (w Window) CapacityLosses() []result.Finding {
	return w.onEachHost(func(w Window) []result.Finding {
		return slices.Concat(w.busy(), w.stolen(withheldMin), w.paused(math.Inf(1)), w.diskStalled())
	})
}

// Findings returns the warnings about the window. They omit steal, which a benchmark reports for its whole duration.
func (w Window) Findings() []result.Finding {
	return w.onEachHost(func(w Window) []result.Finding {
		return slices.Concat(w.busy(), w.paused(pausedMin), w.diskStalled())
	})
}

// Interruptions returns warnings if the window has a long pause, a significant total pause time, a disk stall, an
// exhausted CPU quota, or enough steal to lower the maximum throughput.
func (w Window) Interruptions() []result.Finding {
	return slices.Concat(w.stolen(withheldMin), w.paused(pausedMin), w.diskStalled(), Throttling(w.Throttled()))
}

// Throttled returns the percentage of the window's periods in which the CPU quota was exhausted.
func (w Window) Throttled() (percent float64) {
	length := w.Length().Seconds()
	for _, s := range w {
		percent += s.Throttled * s.Length().Seconds() / length
	}
	return percent
}

// Throttling returns a warning if the percentage of throttled periods exceeds ThrottledMax.
func Throttling(percent float64) []result.Finding {
	if percent > ThrottledMax {
		return []result.Finding{result.NewFinding(finding.CPUThrottled, 0, finding.Values{"percent": percent})}
	}
	return nil
}

func (w Window) diskStalled() []result.Finding {
	stalls := w.diskStalls()
	if len(stalls) == 0 {
		return nil
	}
	longest := slices.MaxFunc(stalls, func(a, b Span) int { return cmp.Compare(a.Length(), b.Length()) })
	return []result.Finding{result.NewFinding(finding.DiskStalled, 0, finding.Values{
		"total_ms": Total(stalls).Seconds() * 1000,
		"max_ms":   longest.Length().Seconds() * 1000,
	})}
}

func (w Window) busy() []result.Finding {
	busy := Total(w.Busy())
	length := w.Length()
	if busy.Seconds() <= disturbedMin*length.Seconds() {
		return nil
	}
	values := finding.Values{"percent": 100 * w[0].busyMin(), "busy_s": busy.Seconds(), "observed_s": length.Seconds()}
	if top := w.top(); top != "" {
		values["process"], values[finding.Detail] = top, "mostly "+top
	}
	return []result.Finding{result.NewFinding(finding.HostBusy, 0, values)}
}

// top returns the name of the other process that led in most of the busy samples.
func (w Window) top() (name string) {
	samples := map[string]int{}
	for _, s := range w {
		if !s.isBusy() || s.Top == "" {
			continue
		}
		samples[s.Top]++
		if samples[s.Top] > samples[name] {
			name = s.Top
		}
	}
	return name
}

// stolen returns a finding if steal averaged at least BusyMin over the window, or the given fraction outside pauses.
func (w Window) stolen(fraction float64) []result.Finding {
	steal := 0.0
	withheld := 0.0
	length := w.Length().Seconds()
	for _, s := range w {
		weight := s.Length().Seconds() / length
		steal, withheld = steal+weight*s.Steal, withheld+weight*s.withheld()
	}
	if steal >= BusyMin || withheld >= fraction {
		return []result.Finding{result.NewFinding(finding.CPUSteal, 0, finding.Values{"percent": 100 * steal})}
	}
	return nil
}

// paused returns a finding if any pause is long, or if the pauses make up at least the given fraction of the window.
func (w Window) paused(fraction float64) []result.Finding {
	pauses := w.pauses()
	var ms []float64
	for _, p := range pauses {
		ms = append(ms, p.Length().Seconds()*1000)
	}

	slices.Sort(ms)
	share := Total(pauses).Seconds() / w.Length().Seconds()
	if len(ms) == 0 || (share < fraction && ms[len(ms)-1] < longPause.Seconds()*1000) {
		return nil
	}

	values := finding.Values{
		"pauses":    len(ms),
		"median_ms": stats.Median(ms),
		"max_ms":    ms[len(ms)-1],
		"percent":   100 * share,
	}

	if p := period(pauses).Round(time.Millisecond); p > 0 {
		values["period_ms"], values[finding.Detail] = p, fmt.Sprintf("the pauses follow a %d ms cycle", p.Milliseconds())
	}
	return []result.Finding{result.NewFinding(finding.HostPaused, 0, values)}
}

// period returns the period at which most pauses end, or 0 if they are not periodic. CPU throttling ends when the quota
// is refilled, so the gaps between the ends of pauses are multiples of the quota period.
func period(pauses []Span) time.Duration {
	const gapsMin, cyclesMax, tolerance, shareMin = 8, 10, 0.04, 0.7
	var gaps []float64
	for i := 1; i < len(pauses); i++ {
		gaps = append(gaps, float64(pauses[i].To-pauses[i-1].To))
	}

	if len(gaps) < gapsMin {
		return 0
	}

	slices.Sort(gaps)
	for _, guess := range []float64{gaps[len(gaps)/2], gaps[len(gaps)/4], gaps[len(gaps)/10]} {
		var matches, sum, cycles float64
		for _, gap := range gaps {
			if n := math.Round(gap / guess); n >= 1 && n <= cyclesMax && math.Abs(gap/guess-n) <= tolerance {
				matches++
				sum += gap
				cycles += n
			}
		}
		if matches >= shareMin*float64(len(gaps)) {
			return time.Duration(sum / cycles)
		}
	}

	return 0
}

// lagP99 returns the p99 send lag that the pauses alone would cause, assuming uniformly distributed arrivals.
func (w Window) lagP99() time.Duration {
	pauses := w.pauses()
	tail := w.Length() / 100
	return time.Microsecond * time.Duration(sort.Search(int(w.Length().Microseconds()), func(us int) bool {
		var longer time.Duration
		for _, p := range pauses { // add one interval, because the pause may have begun during the preceding sleep
			longer += max(0, p.Length()+interval-time.Duration(us)*time.Microsecond)
		}
		return longer <= tail
	}))
}
