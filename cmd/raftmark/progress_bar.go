package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/cmd/internal/statusline"
	"github.com/raftmark/raftmark/reports/format"
)

// progressBar shows the progress of a scenario, or of all parts of an overview.
type progressBar struct {
	statusline.Bar
	started time.Time
	part    string        // names the current part of an overview
	later   time.Duration // the planned time of the parts that follow it
}

// advance returns the bar and the current activity. A narrow terminal drops the last fields.
func (b *progressBar) advance(u bench.Update) string {
	left := b.later + time.Duration(u.LeftS*float64(time.Second))
	fields := []string{b.Advance(time.Since(b.started), left), b.part}

	if u.Run > 0 && u.Runs == 0 {
		fields = append(fields, fmt.Sprintf("run %d", u.Run))
	} else if u.Run > 0 && u.Runs > 1 {
		fields = append(fields, fmt.Sprintf("run %d/%d", u.Run, u.Runs))
	}

	phase := u.Phase
	if phase == faultkind.NoOp {
		phase = "undisturbed"
	}
	if u.Trials > 0 {
		phase += fmt.Sprintf(" %d/%d", u.Trial, u.Trials)
	}
	if u.Preload.Active {
		phase += " " + u.Preload.String()
	}
	fields = append(fields, phase)

	if u.Offered > 0 && u.P99Us > 0 {
		fields = append(fields, format.Grouped(u.Achieved)+" ops/s", "p99 "+format.Time(float64(u.P99Us)))
	}
	return strings.Join(format.Distinct(append(fields, u.Arm)...), "  ")
}

// newProgress returns the view for a benchmark. With --progress auto, a terminal gets a bar, and a compact summary
// turns off the notes about each run and trial.
func (f *benchFlags) newProgress(cmd *cobra.Command) *progressView {
	v := newProgressView(cmd.ErrOrStderr(), f.progress, f.quiet)
	if f.progress != progressAuto {
		return v
	}

	v.brief = f.summary.compact()
	if v.line.Rewrites() {
		v.bar = &progressBar{started: time.Now()}
	}
	return v
}

// beginPart announces part i of an overview.
func (v *progressView) beginPart(i int, parts []*overviewPart) {
	v.noted = 0
	if !v.brief {
		v.note(fmt.Sprintf("part %d of %d: %s, about %s%s", i+1, len(parts), parts[i].Name, about(parts[i].Planned()),
			plusPreload(parts[i].Scenario)))
	}
	if v.bar == nil {
		return
	}

	v.bar.part = partLabel(i, parts)
	v.bar.later = 0
	for _, p := range parts[i+1:] {
		v.bar.later += p.Planned()
	}
	v.update(bench.Update{LeftS: parts[i].Planned().Seconds()})
}

// answer prints the answer of a part as one line, which only a terminal wraps.
func (v *progressView) answer(part, text string) {
	line := part + ": " + text
	if v.bar != nil {
		line = strings.TrimSuffix(format.Hang("", "    ", line), "\n")
	}
	v.note(line)
}

func partLabel(i int, parts []*overviewPart) string {
	return fmt.Sprintf("%d/%d %s", i+1, len(parts), parts[i].Name)
}
