package faults

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// Trials holds the fault trials of a result.
type Trials struct {
	*model.Study
	aligned  map[*model.Arm]map[string]*alignedTrials // trials aligned at the fault, by kind
	watching []*watched                               // trials that are drawn individually
}

// Of aligns the trials of each fault kind at the time of the fault, and selects the trials to draw individually. The
// caller must then pass every operation to [Trials.Take].
func Of(s *model.Study) *Trials {
	f := alignTrials(s)
	f.watchMedianAndWorst()
	return f
}

func alignTrials(s *model.Study) *Trials {
	f := &Trials{Study: s, aligned: map[*model.Arm]map[string]*alignedTrials{}}
	for _, a := range s.Arms {
		f.aligned[a] = map[string]*alignedTrials{}
	}
	for _, kind := range s.Kinds {
		f.alignKind(kind)
	}
	return f
}

// Take adds an operation to the trials whose windows contain it.
func (s *Trials) Take(a *model.Arm, op *result.OpRow, response float64) {
	for _, w := range s.watching {
		if w.arm == a {
			w.add(op)
		}
	}
	for _, e := range s.aligned[a] {
		e.add(op, response)
	}
}

// kindOf returns the properties of a fault kind. For an unknown kind it returns neutral defaults, so that the report
// neither describes the fault nor assumes that an election timeout bounds the outage.
func kindOf(name string) faultkind.Kind {
	k, known := faultkind.Find(name)
	if !known {
		k.Order = "Inject " + name
		k.Election = faultkind.ElectionPossible
	}
	return k
}

// electionBounds reports whether the outage after this fault kind begins with waiting for an election timeout.
func electionBounds(kind string) bool {
	k := kindOf(kind)
	return k.Election == faultkind.ElectionSure && !k.All && !k.Orderly
}

// waitsForTimeout is like electionBounds, but considers the arm's disconnect hints.
func waitsForTimeout(a *model.Arm, kind string) bool {
	return electionBounds(kind) && (!model.Hints(a) || !faultkind.CrashesLeader(kind))
}

// Metrics returns the key of the outage metric for each fault kind.
func (s *Trials) Metrics() (keys []analysis.Key) {
	for _, kind := range s.Kinds {
		keys = append(keys, analysis.Key{Name: metric.Outage, At: kind})
	}
	return keys
}

// Method returns the methodology notes that define an outage and describe how the faults were injected.
func (s *Trials) Method() []string {
	if len(s.Kinds) == 0 {
		return nil
	}

	items := []string{
		"The outage is the longest gap between consecutive acknowledged writes that belongs to a trial's fault. A short " +
			"gap long after the fault and before its healing is reported as a stall, unless the leader changed again. " +
			"Reads count only if the load has no writes. The control (noop) measures the longest gap without a fault. " +
			"The seed chooses the instant of each fault.",
		"Leaderless time runs from the fault to the new leader's first commit. Latency debt is the sum, over all " +
			"operations, of the response time above the steady-state median.",
	}

	for _, kind := range s.Kinds {
		if !s.Foreign() {
			items = append(items, kindOf(kind).Made)
		}
	}
	return items
}

// Section returns the details of each fault kind. If there are several kinds, their charts are collapsed.
func (s *Trials) Section() page.Section {
	section := page.Section{ID: "failures", Title: "Failures"}
	if len(s.Arms) > 1 && len(s.Kinds) > 0 { // the lead of a single arm has these sentences
		section.Blocks = []page.Block{layout.List(s.timeoutShare(s.Kinds...), s.control())}
	}

	for _, kind := range s.Kinds {
		details := append([]page.Block{s.cdfFigure(kind), s.phaseFigure(kind), s.scatterFigure(kind)},
			s.spaceTimeFigures(kind)...)
		blocks := append(layout.Tables(s.outageTable(kind), s.recoveryTable(kind), s.duringTable(kind),
			s.duringOperations(kind), s.phaseTable(kind)), s.Overlay(kind))
		if len(s.Kinds) > 1 {
			blocks, details = blocks[:len(blocks)-1], append([]page.Block{blocks[len(blocks)-1]}, details...)
		}

		section.Sections = append(section.Sections, page.Section{
			ID:    kind,
			Title: kind,
			Blocks: append(blocks,
				page.Details{Summary: "More charts of " + kind, Figures: true, Blocks: details},
				layout.Fold("Each trial of "+kind, layout.Tables(s.trialsTable(kind), s.duringStages(kind))...),
			),
		})
	}

	section.Sections = append(section.Sections, page.Section{ID: "unusual", Title: "Unusual trials", Blocks: s.odd()})
	return section
}

// Struck returns the time window of each trial, from the fault command to the end of the trial. It omits the fault-free
// control trials.
func Struck(a *model.Arm) []model.Window {
	var windows []model.Window
	for kind, trials := range a.AllTrials() {
		for _, t := range trials {
			if kind != faultkind.NoOp && t.CommandUs >= 0 && t.EndUs > t.CommandUs {
				windows = append(windows, model.Window{From: t.CommandUs, To: t.EndUs})
			}
		}
	}
	slices.SortFunc(windows, func(a, b model.Window) int { return cmp.Compare(a.From, b.From) })
	return windows
}
