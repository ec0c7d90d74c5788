package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// value returns an arm's value in the part's table, if it may be quoted.
func (p Part) value(a *model.Arm, key analysis.Key) (result.Value, bool) {
	arm := p.Results.Arm(a.Name)
	v, ok := arm.Value(key.Name, key.At)
	return v, ok && arm.Status.Quotable()
}

// has reports whether any arm has a value of a metric.
func (p Part) has(key analysis.Key) bool {
	return slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return p.text(a, key) != "" })
}

// text formats an arm's value, or returns "" if it has none.
func (p Part) text(a *model.Arm, key analysis.Key) string {
	if v, ok := p.value(a, key); ok {
		return format.Value(v)
	}
	return ""
}

// number returns a key number with the value of each arm.
func (p Part) number(title string, key analysis.Key) page.Number {
	var values []string
	for _, a := range p.Arms {
		if value := p.text(a, key); value != "" {
			values = append(values, "*"+value+"* "+strings.ReplaceAll(name(a), "*", "∗"))
		}
	}
	return page.Number{Name: p.sentence(title), Value: strings.Join(values, " · ")}
}

// bars is a chart of one metric, with a bar for the value of each arm, and a dot for each run on which that rests.
type bars struct {
	id, title, axis string
	caption         string // follows the explanation of the bars
	key             analysis.Key
	// absent, if set, says why an arm has no bar, or returns "".
	absent func(*model.Arm) string
}

func (b bars) of(p Part) page.Block {
	var panel plot.BarPanel
	for _, a := range p.Arms {
		v, ok := p.value(a, b.key)
		bar := plot.Bar{Label: name(a), Value: v}
		if b.absent != nil {
			bar.Absent = b.absent(a)
		}
		if !ok {
			bar.Absent = cmp.Or(bar.Absent, "not measured")
		}
		panel.Bars = append(panel.Bars, bar)
	}

	o := plot.BarOptions{Name: b.id, Title: b.title, Axis: b.axis, ValueRow: "geometric mean"}
	return page.Figure{
		Figure:  p.withArmNames(plot.Bars(o, []plot.BarPanel{panel})),
		Caption: sentences("A dot is one run or trial, and a bar is their "+lookup.Mean(p.Study)+".", b.caption),
	}
}

// withArmNames returns a chart whose CSV file has the stored names of the arms instead of their labels.
func (p Part) withArmNames(f plot.Figure) plot.Figure {
	names := map[string]string{}
	for _, a := range p.Arms {
		names[name(a)] = a.Name
	}
	return f.Named(names)
}
