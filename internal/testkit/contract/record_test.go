package contract

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// library is a program that uses the packages of a release. It lists the built-in arms, or exports a result again.
const library = `package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	if len(os.Args) == 1 {
		for _, s := range must(bench.Builtin()) {
			for _, arm := range must(bench.Arms(s)) {
				fmt.Println(s.Name, "arm", arm.Name)
			}
		}
		return
	}
	r := must(result.Open(os.Args[1]))
	w := must(result.Create(os.Args[2]))
	must(w, errors.Join(w.WriteManifest(r.Manifest), w.WriteTrials(r.Trials), w.WriteExchange(r.Exchange),
		w.WriteSaturation(r.Saturation), w.WriteSummary(r.Summary)))
}
`

const toyCluster = "name: toy\ntransport: tcp\nruns: 1\nelection: {min: 1s, max: 2s}\n"

type recorder struct {
	t               *testing.T
	program, source string
	lines           []string
}

// TestRecord records the contract of a release. See the package comment.
func TestRecord(t *testing.T) {
	r := recorder{t: t, program: os.Getenv("RAFTMARK_RECORD"), source: t.TempDir()}
	release := os.Getenv("RAFTMARK_RECORD_AS")
	if r.program == "" || release == "" {
		t.Skip("RAFTMARK_RECORD and RAFTMARK_RECORD_AS are not set")
	}

	root, err := filepath.Abs("../../..")
	must(t, err)
	r.run("git", "-C", root, "archive", "-o", filepath.Join(r.source, "source.tar"), release)
	r.run("tar", "-xf", "source.tar")
	r.add("findings", findingsIn(t, r.source).names)
	r.run("go", "build", "-ldflags=-s -w", "-o", "library", r.write("library.go", library))
	r.plans()
	r.published()
	r.toyRuns()

	known := released(t, os.DirFS("."))
	added := slices.DeleteFunc(r.lines, func(line string) bool { return known[line] != "" && known[line] != release })
	slices.Sort(added)
	text := "# What release " + release + " added to the earlier lists. This file is never edited.\n" +
		strings.Join(slices.Compact(added), "\n") + "\n"
	must(t, os.WriteFile(filepath.Join("testdata", release+".txt"), []byte(text), 0o644))
}

// ofRawData matches the charts that depend on ops.csv.gz or several runs, which a published result can lack.
var ofRawData = regexp.MustCompile(
	`^published [^:]*(: file figures/(latency-heat-map|latency-timeline|overlay|percentiles|scatter|run-to-run))`)

func (r *recorder) add(subject string, names ...[]string) {
	for _, name := range slices.Concat(names...) {
		r.lines = append(r.lines, ofRawData.ReplaceAllString(subject+": "+name, "raw data$1"))
	}
}

// run runs a command in the release's source tree. It accepts an inconclusive or invalid measurement.
func (r *recorder) run(program string, args ...string) string {
	r.t.Helper()
	cmd := exec.CommandContext(r.t.Context(), program, args...)
	cmd.Dir = r.source
	out, err := cmd.CombinedOutput()
	if err != nil && !slices.Contains([]int{4, 5}, cmd.ProcessState.ExitCode()) {
		r.t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	return string(out)
}

func (r *recorder) write(name, text string) string {
	must(r.t, os.WriteFile(filepath.Join(r.source, name), []byte(text), 0o644))
	return name
}

func (r *recorder) find(pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(r.source, pattern))
	must(r.t, err)
	return paths
}

// plans records the arms of the built-in scenarios, and the parts and arms of the overview.
func (r *recorder) plans() {
	r.add("plan", strings.Split(strings.TrimSpace(r.run("./library")), "\n"))
	if len(r.find("cmd/raftmark/bench_overview.go")) == 0 {
		return
	}
	out := r.run(r.program, "bench", "overview", "--dry-run")
	parts := regexp.MustCompile(`(?m)^([\w-]+): .*\n((?:  \S+=\S+\n)+)`).FindAllStringSubmatch(out, -1)
	if len(parts) == 0 {
		r.t.Fatalf("found no arms in %q", out)
	}
	for _, part := range parts {
		for arm := range strings.FieldsSeq(part[2]) {
			r.add("plan", []string{"overview part " + part[1] + " arm " + arm})
		}
	}
}

// published records the study, and the latest published result of each scenario on raftmark's own nodes. If the
// release's site lacks a scenario, the result comes from reports/testdata/releases, which older releases do not have.
func (r *recorder) published() {
	latest := Latest(r.t, filepath.Join(r.source, "reports", "testdata", "releases"))
	maps.Copy(latest, Latest(r.t, filepath.Join(r.source, "docs", "results")))
	for _, name := range Published() {
		dir := latest[name]
		if dir == "" {
			continue
		}
		exports := r.t.TempDir()
		r.run("./library", dir, exports)
		must(r.t, os.RemoveAll(filepath.Join(dir, "report")))
		r.run(r.program, "report", dir)
		r.add("published "+name, Exports(r.t, exports), Charts(r.t, filepath.Join(dir, "report")))
	}
	r.add("published study", Charts(r.t, filepath.Join(r.source, "docs", "network")))
}

func (r *recorder) toyRuns() {
	for kind, text := range map[string]string{
		"trials": "load: {rate: 200/s}\nwarmup: 200ms\nsteady: 1s\nfaults: [{kind: leader-kill, trials: 1}]\n" +
			"trial: {settle: 200ms, watch: 200ms, recover: 5s}\n",
		"saturation": "saturation: {slo_p99: 5s, from: 400/s, to: 800/s, growth: 2, warmup: 100ms, hold: 1s, shares: []}\n",
	} {
		dir := r.t.TempDir()
		r.run(r.program, "bench", r.write("toy.yaml", toyCluster+text), "-o", dir)
		r.add("run "+kind, slices.DeleteFunc(Result(r.t, dir), func(name string) bool {
			return kind == "saturation" && name == "file telemetry.json.gz" // absent if the host disturbs every attempt
		}))
	}
	if len(r.find("cmd/raftmark/ab.go")) > 0 {
		dir := r.t.TempDir()
		r.run(r.program, "ab", r.write("toy.yaml", toyCluster), "--base", r.program, "--new", r.program, "-o", dir,
			"--budget", "1s", "--rounds", "2", "--turn", "20ms", "--clients", "4", "--cpu-profile", "0s")
		r.add("run ab", AB(r.t, dir))
	}
}
