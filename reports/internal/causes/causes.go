package causes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/stages"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// armsNamedMax is the maximum number of arms that the report summary lists for one cause.
const armsNamedMax = 2

type diagnosed struct {
	*model.Arm
	diagnosis.Diagnosis
}

// Add adds the latency diagnosis to a report. If the result lacks the required telemetry, it adds a note instead.
func Add(s *model.Study, c *layout.Chapter) error {
	recordings, err := diagnosis.Load(s.Result)
	if err != nil {
		return err
	}

	var all []diagnosed
	for _, a := range s.Arms {
		if d := diagnosis.OfArm(s.Result, &a.Arm, recordings[a.Name]); len(d.Findings) > 0 {
			all = append(all, diagnosed{a, d})
		}
	}

	if len(all) > 0 {
		c.Diagnosis = summary(s, all)
		c.Sections = withSection(c.Sections, section(all))
	} else if !c.NoCluster && s.Setting("capacity.clients") == "" { // a closed loop causes its own latency
		c.Diagnosis = "The causes of the latency are not diagnosed, because the result has no telemetry of writes."
	}
	return nil
}

// withSection adds the diagnosis section. The latency breakdown section, if any, becomes one of its subsections.
func withSection(sections []page.Section, own page.Section) []page.Section {
	i := slices.IndexFunc(sections, func(s page.Section) bool { return s.ID == stages.ID })
	if i < 0 {
		return append(sections, own)
	}
	own.Sections = []page.Section{sections[i]}
	sections[i] = own
	return sections
}

// summary returns the short diagnosis for the top of the report.
func summary(s *model.Study, all []diagnosed) string {
	var trials []string
	var steady []diagnosed
	for _, d := range all {
		trials = append(trials, d.Diagnosis.Trials)
		if without := d.WithoutFaults(); len(without.Findings) > 0 {
			steady = append(steady, diagnosed{d.Arm, without})
		}
	}

	trials = format.Distinct(trials...)
	if len(trials) > 1 {
		trials = []string{"The diagnosis of the fault trials differs between the arms."}
	}

	switch {
	case len(steady) == 0:
		return strings.Join(trials, " ")
	case len(trials) > 0:
		return trials[0] + " " + format.Titled(s.SteadyPeriod()) + ": " + reasons(s, steady)
	default:
		return reasons(s, steady)
	}
}

// reasons lists each main cause once, with the arms that it affects.
func reasons(s *model.Study, all []diagnosed) string {
	var sentences []string
	for _, code := range diagnosis.Codes() {
		same := slices.DeleteFunc(slices.Clone(all), func(d diagnosed) bool { c, _ := d.Reason(); return c.Code != code })
		if len(same) == 0 {
			continue
		}

		c, _ := same[0].Reason()
		if len(s.Arms) == 1 {
			return same[0].Headline() + " " + c.Advice
		}

		var labels, shares []string
		for _, d := range same {
			c, _ := d.Reason()
			labels, shares = append(labels, d.Label), append(shares, c.Metric.Title())
		}

		where := "With " + strings.Join(labels, " and with ")
		if len(same) == len(s.Arms) {
			where = "In all arms"
		} else if len(same) > armsNamedMax {
			where = fmt.Sprintf("In %d of %d arms", len(same), len(s.Arms))
		}

		sentences = append(sentences,
			fmt.Sprintf("%s, the main cause is %s (%s).", where, code, strings.Join(format.Distinct(shares...), ", ")))
		if len(same) == len(all) {
			sentences = append(sentences, c.Advice)
		}
	}

	if len(sentences) > 0 {
		return strings.Join(sentences, " ")
	}
	if slices.ContainsFunc(all, func(d diagnosed) bool { return d.Headline() != all[0].Headline() }) {
		return "No single cause of the write latency stands out in any arm."
	}
	return all[0].Headline()
}

func section(all []diagnosed) page.Section {
	blocks := []page.Block{page.Paragraph("The time of a sample of writes is divided among its causes, from " +
		"measurements only. For the slowest 1%, the shares are of the time by which they exceed the median. " +
		"`raftmark explain DIR` prints the same, and exports the slowest writes as a trace.")}
	exported := func(f diagnosis.Finding) bool { return f.Metric == diagnosis.Exported }
	if !slices.ContainsFunc(all, func(d diagnosed) bool { return !slices.ContainsFunc(d.Findings, exported) }) {
		blocks[0] = page.Paragraph("The servers' own metrics were read before the warm-up and after the measurement, " +
			"and compared with the limits in the system file. `raftmark explain DIR` prints the same.")
	}

	var notes []string
	for _, d := range all {
		var own []page.Block
		var advice []string
		for _, f := range d.Sections() {
			var caption strings.Builder
			caption.WriteString(format.Titled(f.Metric.Title()) + ". " + f.Summary)
			for _, c := range f.Causes {
				if c.Advice != "" && c.Code != diagnosis.Unknown {
					advice = append(advice, string(c.Code)+": "+c.Advice)
				}
				if c.Named && f.Time == 0 {
					caption.WriteString(" " + c.Evidence)
				}
			}

			if f.Time == 0 {
				own = append(own, page.Paragraph(caption.String()))
				continue
			}

			t := &table.Table{
				Caption: caption.String(),
				Columns: []table.Column{
					{Name: "cause", Text: true}, {Name: "share"}, {Name: "evidence", Text: true},
				},
			}

			for _, c := range f.Causes {
				t.Add(table.Of(string(c.Code)), table.Ofn("%.0f%%", 100*c.Share), table.Of(evidence(c)))
			}
			own = append(own, page.Table{Table: t})
		}

		own = append(own, layout.List(format.Distinct(advice...)...))
		if len(all) == 1 {
			blocks = append(append(blocks, page.Finding(d.Headline())), own...)
		} else {
			blocks = append(blocks, layout.Fold(d.Label+": "+d.Headline(), own...))
		}
		notes = append(notes, d.Notes...)
	}

	for _, note := range format.Distinct(notes...) {
		blocks = append(blocks, page.Paragraph(note))
	}
	return page.Section{ID: layout.DiagnosisID, Title: "Diagnosis", Blocks: blocks}
}

// evidence returns the evidence for a cause, prefixed with the node. This keeps the node out of the narrow first
// column.
func evidence(c diagnosis.Cause) string {
	if node := strings.Trim(strings.TrimPrefix(c.Subject(), string(c.Code)), " ()"); node != "" {
		return node + ": " + c.Evidence
	}
	return c.Evidence
}
