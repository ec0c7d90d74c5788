package main

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/cmd/internal/statusline"
)

// The values of --progress.
const (
	progressAuto  = "auto" // a status line on a terminal; otherwise a line after each minute without output
	progressPlain = "plain"
	progressJSON  = "json"
)

// checkProgress validates the value of --progress.
func checkProgress(form string) error {
	switch form {
	case progressAuto, progressPlain, progressJSON:
		return nil
	}
	return fmt.Errorf("--progress %q: must be auto, plain or json", form)
}

// progressView displays the progress of a benchmark.
type progressView struct {
	out    io.Writer
	urgent io.Writer // receives the urgent notes under --quiet; otherwise nil
	json   bool
	line   *statusline.Line
	// If sparse is set, a status line is printed only after a minute without other output. noted is the time of the last
	// output, in seconds since the start.
	sparse bool
	noted  float64
	// If brief is set, routine notes are omitted.
	brief bool
	bar   *progressBar // replaces the status line; may be nil
}

func newProgressView(out io.Writer, form string, quiet bool) *progressView {
	var urgent io.Writer
	if quiet {
		urgent = out
		out = io.Discard
	}
	line := statusline.New(out, form == progressPlain)
	sparse := form == progressAuto && !line.Rewrites()
	return &progressView{out: out, urgent: urgent, json: form == progressJSON, line: line, sparse: sparse}
}

// update shows one update. It ignores write errors.
func (v *progressView) update(u bench.Update) {
	switch {
	case u.Urgent && v.urgent != nil:
		fmt.Fprintln(v.urgent, u.Note)
	case v.json:
		line, err := json.Marshal(u)
		if err == nil {
			fmt.Fprintf(v.out, "%s\n", line)
		}
	case u.Note != "" && v.brief && !u.Urgent && !u.Warning:
	case u.Note != "":
		v.noted = u.ElapsedS
		v.line.Note(u.String())
	case v.bar != nil:
		v.line.Show(v.bar.advance(u))
	case !v.sparse || u.ElapsedS >= v.noted+time.Minute.Seconds():
		v.noted = u.ElapsedS
		v.line.Show(u.String())
	}
}

// note prints a line that is not overwritten.
func (v *progressView) note(text string) {
	if v.json {
		v.update(bench.Update{Note: text})
		return
	}
	v.line.Note(text)
}

// clear erases the status line.
func (v *progressView) clear() { v.line.Clear() }
