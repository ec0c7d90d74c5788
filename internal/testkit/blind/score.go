package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/node/telemetry"
)

// The accuracy targets, in percent.
const (
	correctMin, wrongMax = 90, 3
	improvedMin          = 90
	// improvement is the minimum gain in the metric for advice to count as successful.
	improvement = 10
)

// outcome is the diagnosis of one run.
type outcome struct {
	name  string
	plant plant
	named diagnosis.Code // the diagnosed cause, or Unknown
	cause diagnosis.Cause
	// before and after are the diagnosed metric without and with the recommended settings; lower is better. Both are 0 if
	// no recommendation was tested.
	before, after float64
	breakdown     string
	steal         float64 // CPU steal, in percent
}

// correct reports whether the diagnosis found the injected cause, or found no cause in a control run.
func (o outcome) correct() bool {
	return o.named == o.plant.Code || o.plant.Code == none && o.named == diagnosis.Unknown
}

func diagnose(dir string) (diagnosis.Diagnosis, error) {
	recordings, err := diagnosis.Read(filepath.Join(dir, result.TelemetryFile))
	return diagnosis.Diagnose(recordings), err
}

// cost returns the value of a metric for a run, in a form for which lower is better.
func cost(dir string, metric diagnosis.Metric) (float64, error) {
	recordings, err := diagnosis.Read(filepath.Join(dir, result.TelemetryFile))
	if err != nil {
		return 0, err
	}
	if len(recordings) != 1 || len(recordings[0].Tail) == 0 {
		return 0, fmt.Errorf("%s: want one recording of at least 100 requests", dir)
	}
	r := recordings[0]
	switch metric {
	case diagnosis.Median:
		return float64(r.Body[len(r.Body)/2].Done - r.Body[len(r.Body)/2].Intended), nil
	case diagnosis.Tail:
		return float64(r.Tail[0].Done - r.Tail[0].Intended), nil
	default:
		return float64(r.To-r.From) / float64(max(1, r.Completed)), nil
	}
}

// stealOf returns the CPU steal of a run, in percent.
func stealOf(dir string) (percent float64, err error) {
	recordings, err := diagnosis.Read(filepath.Join(dir, result.TelemetryFile))
	for _, r := range recordings {
		for _, n := range r.Nodes {
			percent = max(percent, 100*float64(n.Totals[telemetry.Steal])/float64(max(1, r.To-r.From)))
		}
	}
	return percent, err
}

func outcomeOf(dir string) (outcome, error) {
	o := outcome{name: filepath.Base(dir), named: diagnosis.Unknown}
	d, err := diagnose(dir)
	if err != nil {
		return o, err
	}
	if o.steal, err = stealOf(dir); err != nil {
		return o, err
	}
	var named bool
	if o.cause, named = d.Reason(); named {
		o.named = o.cause.Code
	}
	for _, f := range d.Findings {
		if f.Time > 0 {
			o.breakdown += fmt.Sprintf("; %s %v:", f.Metric, f.Time)
			for _, c := range f.Causes[:min(3, len(f.Causes))] {
				o.breakdown += fmt.Sprintf(" %s %.0f%%", c.Code, 100*c.Share)
			}
		}
	}
	text, err := os.ReadFile(filepath.Join(dir, plantFile)) // read last, so that it cannot influence the diagnosis
	if err == nil {
		err = json.Unmarshal(text, &o.plant)
	}
	if err != nil || !named {
		return o, err
	}
	if o.after, err = cost(filepath.Join(dir, advisedDir), o.cause.Metric); errors.Is(err, fs.ErrNotExist) {
		return o, nil
	}
	if err == nil {
		o.before, err = cost(dir, o.cause.Metric)
	}
	return o, err
}

func outcomes(dir string) (all []outcome, err error) {
	plants, _ := fs.Glob(os.DirFS(dir), "*/"+plantFile) // the pattern is valid
	for _, file := range plants {
		o, err := outcomeOf(filepath.Join(dir, filepath.Dir(file)))
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no recorded runs", dir)
	}
	return all, nil
}

// tally counts outcomes.
type tally struct{ runs, correct, wrong, followed, improved, disturbed int }

func tallyOf(all []outcome) tally {
	t := tally{runs: len(all)}
	for _, o := range all {
		if o.correct() {
			t.correct++
		} else if o.named != diagnosis.Unknown {
			t.wrong++
		}
		if o.before > 0 {
			if t.followed++; 100*o.after <= (100-improvement)*o.before {
				t.improved++
			}
		}
		if o.steal > stealMax {
			t.disturbed++
		}
	}
	return t
}

func (t tally) String() string {
	return fmt.Sprintf("%d correct, %d wrong and %d unknown", t.correct, t.wrong, t.runs-t.correct-t.wrong)
}

// list prints each run with its largest diagnosed causes.
func list(out io.Writer, dir string) error {
	all, err := outcomes(dir)
	for _, o := range all {
		fmt.Fprintf(out, "%s %s (%s): named %s; steal %.0f%%%s\n", o.name, o.plant.Code, o.plant.describe(), o.named,
			o.steal, o.breakdown)
	}
	return err
}

// score writes the page docs/measurements/diagnosis.md. It returns an error if a target is missed.
func score(out io.Writer, dir string) error {
	all, err := outcomes(dir)
	if err != nil {
		return err
	}
	conditions, _ := os.ReadFile(filepath.Join(dir, conditionsFile)) // missing in the testdata samples
	discarded, _ := outcomes(filepath.Join(dir, discardedDir))       // the directory may not exist
	t := tallyOf(all)
	fmt.Fprintf(out, "# Accuracy of the diagnosis\n\n"+
		"In %d runs of [the blind test](../explanation/diagnosis.md#the-blind-test), the diagnoses were %v.\n"+
		"The plants are strong, single causes, and the rules were developed on runs with the same kinds of plants.\n"+
		"The test does not cover a cluster with several weak causes.\n\n%s\n", t.runs, t, conditions)
	fmt.Fprintf(out, "Attempts that were discarded and repeated because CPU steal exceeded %d%%: %d", stealMax,
		len(discarded))
	if len(discarded) > 0 {
		fmt.Fprintf(out, " (%v)", tallyOf(discarded))
	}
	fmt.Fprintf(out, ".\nRuns that exceeded it and are scored like the others: %d.\n\n## Confusion matrix\n\n"+
		"Without a plant, `unknown` is correct.\n", t.disturbed)
	writeMatrix(out, all)
	if t.correct < t.runs {
		fmt.Fprint(out, "\n## Misses\n\n| planted | plant | named | CPU steal |\n| --- | --- | --- | --: |\n")
	}
	for _, o := range all {
		if !o.correct() {
			fmt.Fprintf(out, "| %s | `%s` | %s | %.0f%% |\n", o.plant.Code, o.plant.describe(), o.named, o.steal)
		}
	}
	fmt.Fprintf(out, "\n## Following the advice\n\nA run with the advised setting improved the named metric by at least "+
		"%d%% in %d of %d cases.\n", improvement, t.improved, t.followed)
	if 100*t.correct < correctMin*t.runs || 100*t.wrong > wrongMax*t.runs || 100*t.improved < improvedMin*t.followed {
		return fmt.Errorf("want at least %d%% correct, at most %d%% wrong, and at least %d%% improved",
			correctMin, wrongMax, improvedMin)
	}
	return nil
}

func (p plant) describe() string {
	parts := []string{fmt.Sprintf("%d/s", p.Rate), p.How, p.Load, strings.ReplaceAll(p.Scenario, "\n", ", ")}
	if p.Lab {
		parts = append(parts, "in the network lab")
	}
	for key, value := range p.Settings {
		parts = append(parts, fmt.Sprintf("%s: %d", key, value))
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", ")
}

// writeMatrix writes the confusion matrix: one row per injected cause and one column per diagnosed cause.
func writeMatrix(out io.Writer, all []outcome) {
	codes, counts := diagnosis.Codes(), map[[2]diagnosis.Code]int{}
	for _, o := range all {
		counts[[2]diagnosis.Code{o.plant.Code, o.named}]++
	}
	fmt.Fprint(out, "\n| planted \\ named |")
	for _, named := range codes {
		fmt.Fprintf(out, " %s |", named)
	}
	fmt.Fprintf(out, "\n| --- |%s\n", strings.Repeat(" --: |", len(codes)))
	for _, planted := range append(slices.Clone(codes[:len(codes)-1]), none) {
		fmt.Fprintf(out, "| %-15s |", planted)
		for _, named := range codes {
			cell := ""
			if n := counts[[2]diagnosis.Code{planted, named}]; n > 0 {
				cell = fmt.Sprint(n)
			}
			fmt.Fprintf(out, " %*s |", len(named), cell)
		}
		fmt.Fprintln(out)
	}
}
