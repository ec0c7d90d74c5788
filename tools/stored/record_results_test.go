package stored

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

const (
	resultsSuffix = "-results"
	seriesSuffix  = "-series"
)

// overviewParts maps the four benchmarks of "raftmark bench overview" to very short replacement scenarios. Only the
// format of their results matters, not the measurements.
var overviewParts = map[string]string{
	"standard": `load: {rate: 100/s, key_dist: sequential, lag_tolerance: 50ms}
warmup: 200ms
steady: 1s
faults: [{kind: leader-kill, trials: 1}]
trial: {settle: 200ms, watch: 700ms, recovered_p99: 1s}`,
	"throughput": `load: {lag_tolerance: 50ms}
saturation: {slo_p99: 200ms, from: 500/s, to: 1000/s, growth: 2, warmup: 100ms, hold: 1s, shares: []}`,
	"batching-pipelining": `placement: inproc
closed: {proposers: [4], warmup: 50ms, duration: 100ms}
axes: {batching: ["off", "on"], pipelining: ["off", "on"]}`,
	"failover-loaded": `load: {rate: 100/s, lag_tolerance: 50ms}
warmup: 200ms
steady: 1s
faults: [{kind: leader-kill, trials: 1}]
trial: {settle: 200ms, watch: 700ms, recovery_optional: true}`,
}

// newResultRecorder returns a recorder whose directory contains a copy of the released binary and the scenario files.
// The recorder uses only relative paths, because results store their command line.
func newResultRecorder(t *testing.T, suffix string) (r *recorder, scenarios []string) {
	t.Helper()
	r = newRecorder(t, suffix)
	program, err := os.ReadFile(r.program)
	if err == nil {
		err = os.WriteFile(filepath.Join(r.dir, "raftmark"), program, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	r.program = "./raftmark"
	for name, text := range overviewParts {
		scenarios = append(scenarios, name+".yaml")
		r.write(filepath.Join(r.dir, name+".yaml"), "name: "+name+"\ntransport: tcp\nruns: 1\n"+text+"\n")
	}
	return r, scenarios
}

// TestRecordResults records results and system files with a released binary. See the package comment.
func TestRecordResults(t *testing.T) {
	r, scenarios := newResultRecorder(t, resultsSuffix)
	r.run("system", "init", "starter.yaml")
	for _, name := range []string{"etcd", "nats", "raftmark", "redis"} {
		r.run("system", "init", "--from", name, name+".yaml")
	}
	r.runBenchmark("standard/summary.json", "bench", "standard.yaml", "--quiet", "--output", "standard")
	r.runBenchmark("ab/ab.json", "ab", "--base", r.program, "--new", r.program, "--budget", "8s", "--rounds", "6",
		"--turn", "20ms", "--clients", "4", "--cpu-profile", "0s", "--quiet", "--output", "ab")
	r.archiveExcept(append(scenarios, "raftmark", "standard/report")...)
}

// TestRecordSeries records the shortest run that has a series.jsonl.
func TestRecordSeries(t *testing.T) {
	r, scenarios := newResultRecorder(t, seriesSuffix)
	r.write(filepath.Join(r.dir, "long.yaml"), "name: long\nruns: 1\nload: {rate: 20/s}\nwarmup: 1s\nsteady: 1m\n"+
		"election: {min: 2s, max: 3s}\n")
	r.runBenchmark("long/series.jsonl", "bench", "long.yaml", "--quiet", "--output", "long")
	r.archiveExcept(append(scenarios, "raftmark", "long.yaml", "long/report", "long/history")...)
}

// TestRecordOverview is separate from TestRecordResults, because "raftmark bench overview" refuses to run on a busy
// host.
func TestRecordOverview(t *testing.T) {
	r, scenarios := newResultRecorder(t, "-overview")
	r.runBenchmark("overview/overview.json",
		append([]string{"bench", "overview", "--quiet", "--output", "overview"}, scenarios...)...)

	// To keep the sample small, drop the rendered reports, the operation histories, and the failover-loaded result, which
	// has the same file formats as the standard result.
	excludedPaths := append(scenarios, "raftmark")
	for _, pattern := range []string{"overview/report", "overview/*/report", "overview/*/history", "overview/*-loaded"} {
		matches, _ := fs.Glob(os.DirFS(r.dir), pattern) // the pattern is valid
		excludedPaths = append(excludedPaths, matches...)
	}
	r.archiveExcept(excludedPaths...)
}

// runBenchmark runs a benchmark command, and checks that the command created wantFile. An inconclusive or invalid
// result (exit code 4 or 5) is accepted, because the result files are still written.
func (r *recorder) runBenchmark(wantFile string, args ...string) {
	r.t.Helper()
	cmd := exec.Command(r.program, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = r.dir, r.t.Output(), r.t.Output()
	if err := cmd.Run(); err != nil && !slices.Contains([]int{4, 5}, cmd.ProcessState.ExitCode()) {
		r.t.Fatalf("%s: %v", args[0], err)
	}
	if _, err := os.Stat(filepath.Join(r.dir, wantFile)); err != nil {
		r.t.Fatalf("%s: %v", args[0], err)
	}
}
