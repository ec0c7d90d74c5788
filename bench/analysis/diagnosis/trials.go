package diagnosis

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// OfArm diagnoses one arm (benchmark configuration) of a result, including its fault trials, and adds advice.
func OfArm(r *result.Result, arm *result.Arm, recordings []Recording) Diagnosis {
	d := diagnoseIn(recordings, arm.Topology)
	if len(recordings) > 0 {
		d.placement = placed{&recordings[0], arm.Topology}.placementAdvice()
	}
	if s := arm.Steady; s != nil && len(d.Findings) > 0 {
		if median := cmp.Or(s.WriteResponseUs.P50, s.ResponseUs.P50); median != nil {
			d.addDistance(distanceOf(r.Manifest.Hosts, arm), Micros(*median))
		}
	}

	coarse := map[string]bool{} // the fault kinds whose outages are largely idle time, which has no cause
	for _, f := range r.Summary.FindingsOf(arm.Name) {
		if kind, ok := f.Values["kind"].(string); ok && f.Code == finding.OutageCoarse {
			coarse[kind] = true
		}
	}

	d.addTrials(slices.DeleteFunc(slices.Clone(r.Trials), func(t result.Trial) bool {
		return t.Arm != arm.Name || t.Kind == faultkind.NoOp || coarse[t.Kind]
	}))
	d.Advise(SettingsOf(arm.Config))
	return d
}

// WithoutFaults returns the diagnosis without the findings of the fault trials.
func (d *Diagnosis) WithoutFaults() Diagnosis {
	steady := *d
	steady.Trials = ""
	steady.Findings = slices.DeleteFunc(slices.Clone(d.Findings), func(f Finding) bool { return f.Metric == Outage })
	return steady
}

// addTrials splits the outage of each single-failover trial into phases. Node telemetry does not cover fault trials, so
// addTrials uses only the timestamps of the election and of the acknowledgements before and after it.
func (d *Diagnosis) addTrials(trials []result.Trial) {
	if len(trials) == 0 {
		return
	}

	total := len(trials)
	trials = slices.DeleteFunc(trials, func(t result.Trial) bool {
		kind, _ := faultkind.Find(t.Kind) // exclude full restarts and fault sequences, which are not single failovers
		return t.Terms <= 0 || t.NoFailoverMs > 0 || t.LastAckUs < 0 || t.FirstAckUs <= t.LastAckUs || kind.All || kind.Mixed
	})
	if len(trials) == 0 {
		d.Trials = "The fault trials are not diagnosed, because none had a single failover."
		return
	}
	if len(trials) < total {
		d.Notes = append(d.Notes, fmt.Sprintf("%d of %d fault trials are not diagnosed, because they did not have a single "+
			"failover.", total-len(trials), total))
	}

	l := ledger{}
	for _, t := range trials {
		at := t.LastAckUs
		left := 1000 * t.OutageMs
		until := func(to int64, how string) {
			if us := min(float64(min(to, t.FirstAckUs)-at), left); us > 0 {
				l[item{Election, 0, how}] += us / float64(len(trials))
				at = to
				left -= us
			}
		}

		if t.CommitUs < 0 {
			until(t.FirstAckUs, "without service while the leader changed")
		} else {
			until(t.DetectUs, "until the election began")
			until(t.CommitUs, "until the new leader's first commit")
			until(t.FirstAckUs, "finding the new leader")
		}
		l[item{Unknown, 0, "apart from the leader change"}] += max(0, left) / float64(len(trials))
	}

	f := newFinding(Outage, l, l.of, facts{elections: len(trials)})
	f.Summary = fmt.Sprintf("A failover stops the service for %v on average.", f.Time)
	f.name(0)
	f.cost = costOfOutages
	d.Findings = append(d.Findings, f)
	d.Trials = "The cause of the outages in the fault trials is unknown."
	if f.Named {
		d.Trials = "In the fault trials with a failover, the main cause of the outage is election."
	}
}
