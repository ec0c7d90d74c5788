package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// The targets. Those of raftmark exclude the controls, and those of etcd include them.
const (
	rightMin, wrongMax                = 90, 3
	etcdRightPercentMin, etcdWrongMax = 85, 1 // per version
	tookMax                           = 30 * time.Second
)

type verdict string

const (
	right   verdict = "right"   // all planted causes are named, and no other
	wrong   verdict = "wrong"   // a cause or a member is named that was not planted
	partial verdict = "partial" // only a part of the plant is named
	missed  verdict = "missed"  // nothing is named, or the command failed
)

func (r run) verdict() verdict {
	found := map[string]bool{}
	for _, c := range r.Answer.Named {
		switch {
		case slices.Contains(r.Plant.Means, c.Code):
		case !slices.Contains(r.Plant.Causes, c.Code), r.Member != 0 && c.Node != 0 && c.Node != r.Member:
			return wrong
		case r.Member == 0 || c.Node == r.Member:
			found[c.Code] = true
		}
	}

	switch {
	case r.control() && r.Plant.system() == "etcd" && !r.Answer.Healthy:
		return missed
	case len(found) == len(r.Plant.Causes) && r.Answer.Error == "":
		return right
	case len(r.Answer.Named) > 0:
		return partial
	}
	return missed
}

func (r run) control() bool { return len(r.Plant.Causes) == 0 }

func onNode(code string, node uint64) string {
	if node == 0 {
		return code
	}
	return fmt.Sprint(code, " on node ", node)
}

func (r run) planted() string {
	return onNode(cmp.Or(strings.Join(r.Plant.Causes, ", "), "nothing"), r.Member)
}

func (r run) named() string {
	if r.Answer.Error != "" {
		return "nothing (failed)"
	}
	return cmp.Or(strings.Join(distinct(r.Answer.Named, func(c cause) string { return onNode(c.Code, c.Node) }), ", "),
		"nothing")
}

func (r run) String() string {
	return strings.TrimSpace(fmt.Sprintf("%-32s %-7s via %-8s planted %s; named %s; %v; steal %.0f%% %s",
		r.name(), r.verdict(), r.Plant.Via, r.planted(), r.named(), r.Client, 100*r.Steal, r.Answer.Error))
}

// distinct returns the different keys of the items, in the order of their first appearance.
func distinct[T any](items []T, key func(T) string) (keys []string) {
	for _, item := range items {
		if k := key(item); !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	return keys
}

func where(runs []run, keep func(run) bool) []run {
	return slices.DeleteFunc(slices.Clone(runs), func(r run) bool { return !keep(r) })
}

func count(runs []run, v verdict) int {
	return len(where(runs, func(r run) bool { return r.verdict() == v }))
}

// tally returns the table cells with the number of runs and of each verdict.
func tally(runs []run) string {
	return fmt.Sprintf("%d | %d | %d | %d | %d", len(runs), count(runs, right), count(runs, wrong), count(runs, partial),
		count(runs, missed))
}

// typical returns the medians over the runs of the clients' p50 and p99.
func typical(runs []run) latency {
	var p50, p99 samples
	for _, r := range runs {
		p50.times, p99.times = append(p50.times, r.Client.P50), append(p99.times, r.Client.P99)
	}
	return latency{P50: p50.latency().P50, P99: p99.latency().P50}
}

// score writes the blind test's results as a Markdown page. It returns an error if a target is missed.
func score(out io.Writer, all []run) (err error) {
	fmt.Fprint(out, "# Accuracy of the diagnosis\n\n"+
		"[The blind test](../contributing/diagnosis.md#the-blind-test) defines the verdicts. The plants are strong, and the "+
		"rules were developed\nfor the same kinds of causes. The test does not cover other kinds, or several weak causes.\n")
	for _, system := range []string{"raftmark", "etcd"} {
		runs := where(all, func(r run) bool { return r.Plant.system() == system })
		if len(runs) == 0 {
			continue
		}
		conditions := distinct(runs, func(r run) string { return r.Conditions })
		fmt.Fprintf(out, "\n## %s\n\n%s\n\n", system, strings.Join(conditions, "\n\n"))
		if system == "etcd" {
			err = errors.Join(err, scoreEtcd(out, runs))
		} else {
			err = errors.Join(err, scoreRaftmark(out, runs), checkComplete(out, runs, system))
			writeKinds(out, runs)
		}
	}

	return err
}

func checkComplete(out io.Writer, runs []run, title string) error {
	want := len(plan(runs[0].Plant.system(), 0))
	if len(runs) == want {
		return nil
	}
	fmt.Fprintf(out, "\nThe campaign is incomplete: %d of %d runs are recorded.\n", len(runs), want)
	return fmt.Errorf("%s: %d runs, want %d", title, len(runs), want)
}

func checkTargets(runs []run, system string, rightMin, wrongMax int) error {
	if count(runs, right) >= rightMin && count(runs, wrong) <= wrongMax {
		return nil
	}
	return fmt.Errorf("%s: %d right and %d wrong, want at least %d and at most %d", system, count(runs, right),
		count(runs, wrong), rightMin, wrongMax)
}

func scoreRaftmark(out io.Writer, runs []run) error {
	planted := where(runs, func(r run) bool { return !r.control() })
	fmt.Fprint(out, "| | runs | right | wrong | partial | missed |\n| --- | --: | --: | --: | --: | --: |\n")
	row := func(title string, runs []run) { fmt.Fprintf(out, "| %s | %s |\n", title, tally(runs)) }
	row("**all runs with a cause**", planted)
	row("planted from outside", where(planted, func(r run) bool { return r.Plant.Outside != faults{} }))
	row("diagnosed with `--admin`", where(planted, func(r run) bool { return r.Plant.Via != viaResult }))
	row("diagnosed through a follower", where(planted, func(r run) bool { return r.Plant.Via == viaFollower }))
	row("with two causes", where(planted, func(r run) bool { return len(r.Plant.Causes) > 1 }))
	row("**controls**", where(runs, run.control))
	writeStrict(out, planted)

	advised := where(runs, func(r run) bool { return r.Advice != nil })
	followed := where(advised, func(r run) bool { return len(r.Advice.Settings) > 0 })
	helped := where(followed, func(r run) bool { return r.Advice.After <= r.Advice.Before*3/4 })
	fmt.Fprintf(out, "The diagnosis advised a setting in %d of the tested runs. It only undid the plant in %d, "+
		"helped in %d, and did not help in %d.\n",
		len(advised), len(advised)-len(followed), len(helped), len(followed)-len(helped))
	return checkTargets(planted, "raftmark", rightMin, wrongMax)
}

// writeStrict writes the score without the allowance of plant.Means.
func writeStrict(out io.Writer, runs []run) {
	strict := slices.Clone(runs)
	for i := range strict {
		strict[i].Plant.Means = nil
	}
	fmt.Fprintf(out, "\nIf naming the fault that produces a cause counts as wrong, %d runs are right and %d are wrong.\n",
		count(strict, right), count(strict, wrong))
}

// falselyHealthy reports whether the diagnosis claimed that nothing is wrong although a cause was planted.
func (r run) falselyHealthy() bool { return r.Answer.Healthy && !r.control() }

// scoreEtcd writes a table with one row per version, and then a section for each version.
func scoreEtcd(out io.Writer, all []run) (err error) {
	version := func(r run) string { return cmp.Or(r.Version, "(unknown version)") }
	versions := distinct(all, version)
	slices.Sort(versions)
	fmt.Fprint(out, "| etcd | runs | right | wrong | partial | missed | \"nothing is wrong\" with a plant | "+
		"controls right |\n| --- | --: | --: | --: | --: | --: | --: | --: |\n")

	var sections strings.Builder
	for _, v := range versions {
		runs := where(all, func(r run) bool { return version(r) == v })
		controls := where(runs, run.control)
		title := "etcd " + v
		fmt.Fprintf(out, "| %s | %s | %d | %d of %d |\n", v, tally(runs), len(where(runs, run.falselyHealthy)),
			count(controls, right), len(controls))
		fmt.Fprintf(&sections, "\n### %s\n\n", title)
		err = errors.Join(err, scoreVersion(&sections, runs, title), checkComplete(&sections, runs, title))
		writeKinds(&sections, runs)
	}

	fmt.Fprint(out, sections.String())
	return err
}

func scoreVersion(out io.Writer, runs []run, title string) error {
	took := slices.MaxFunc(runs, func(a, b run) int { return cmp.Compare(a.Took, b.Took) }).Took
	exact := where(runs, func(r run) bool { return r.ExtraRevisions == 0 })
	changed := where(runs, func(r run) bool { return r.ExtraRevisions < 0 || r.ExtraRevisions > r.UnknownWrites })
	fmt.Fprintf(out, "Of %d runs, including the controls, **%d were right and %d wrong**. The slowest diagnosis took "+
		"%.1f s.\nIn %d runs, etcd's revision grew by exactly the number of the load's acknowledged writes.\n",
		len(runs), count(runs, right), count(runs, wrong), took.Seconds(), len(exact))

	if n := len(runs) - len(exact) - len(changed); n > 0 {
		fmt.Fprintf(out, "In %d runs, this check is inconclusive, because some writes had an unknown outcome.\n", n)
	}

	writeStrict(out, runs)
	err := checkTargets(runs, title, (etcdRightPercentMin*len(runs)+99)/100, etcdWrongMax)
	for _, r := range where(runs, run.falselyHealthy) {
		fmt.Fprintf(out, "For %s, the diagnosis claimed that nothing is wrong.\n", r.Plant.Name)
		err = errors.Join(err, fmt.Errorf("%s: the diagnosis claimed that nothing is wrong", r.name()))
	}

	if took > tookMax {
		err = errors.Join(err, fmt.Errorf("%s: a diagnosis took %v, want at most %v", title, took, tookMax))
	}

	for _, r := range changed {
		err = errors.Join(err, fmt.Errorf("%s: %d revisions beyond the acknowledged writes, want 0 to %d", r.name(),
			r.ExtraRevisions, r.UnknownWrites))
	}
	return err
}

// writeKinds writes the verdicts and the clients' latency for each kind, and then the runs that were not right.
func writeKinds(out io.Writer, runs []run) {
	healthy := typical(where(runs, run.control))
	hurt := func(r run) bool { return r.Client.P50 >= 2*healthy.P50 || r.Client.P99 >= 2*healthy.P99 }
	fmt.Fprint(out, "\nLatencies are the clients' response times, as medians over the runs. A run is slow if its p50 or "+
		"p99 is at least twice that of the controls.\n\n"+
		"| kind | planted | runs | right | wrong | partial | missed | slow | p50 (ms) | p99 (ms) |\n"+
		"| --- | --- | --: | --: | --: | --: | --: | --: | --: | --: |\n")
	for _, name := range distinct(runs, func(r run) string { return r.Plant.Kind }) {
		of := where(runs, func(r run) bool { return r.Plant.Kind == name })
		fmt.Fprintf(out, "| %s | %s | %s | %d | %.1f | %.1f |\n", name, strings.Join(of[0].Plant.Causes, ", "), tally(of),
			len(where(of, hurt)), typical(of).P50.Seconds()*1000, typical(of).P99.Seconds()*1000)
	}

	for i, r := range where(runs, func(r run) bool { return r.verdict() != right }) {
		if i == 0 {
			fmt.Fprint(out, "\n| run | verdict | planted | named | CPU steal |\n| --- | --- | --- | --- | --: |\n")
		}
		fmt.Fprintf(out, "| %s | %s | %s | %s | %.0f%% |\n", r.Plant.Name, r.verdict(), r.planted(), r.named(), 100*r.Steal)
	}
}
