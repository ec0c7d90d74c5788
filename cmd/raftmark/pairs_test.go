package main

import (
	"bufio"
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

var allPairs = flag.Bool("all-pairs", false, "run every combination of TestFeaturesCombine, instead of a sample")

// The features that must combine, as indexes into a combination.
const (
	featureKind = iota
	featurePlacement
	featureRounds
	featureFaults
	featureMix
	featureThreshold
)

var features = [][]string{
	featureKind:      {"steady", "long", "capacity", "saturation", "closed"},
	featurePlacement: {"", "--hosts local,local,local", "--system raftmark", "-L loss=0.1%"},
	featureRounds:    {"once", "budget", "resume", "interrupt"},
	featureFaults:    {"", "--no-faults"},
	featureMix:       {"0", "0.5", "1"},
	featureThreshold: {"", "--threshold"},
}

const toyOpenLoop = "load: {rate: 200/s}\nwarmup: 200ms\nfaults: [{kind: leader-kill, trials: 1}]\n" +
	"trial: {settle: 100ms, watch: 200ms, recover: 2m, recovered_p99: 1s}"

func hasFaults(c []string) bool { return strings.HasSuffix(toyScenarios[c[featureKind]], toyOpenLoop) }

// toyScenarios are the kinds of benchmark at toy size.
var toyScenarios = map[string]string{
	"steady":   "steady: 1s\n" + toyOpenLoop,
	"long":     "steady: 1m\n" + toyOpenLoop,
	"capacity": "capacity: {clients: [8]}\nload: {key_dist: hashed}\nwarmup: 100ms\nsteady: 1s",
	"saturation": "saturation: {from: 400/s, to: 500/s, growth: 2, refine: 0, slo_p99: 5s, warmup: 100ms, hold: 1s, " +
		"shares: []}",
	"closed": "placement: inproc\nclosed: {proposers: [8], warmup: 100ms, duration: 300ms}",
}

// possible reports whether the values of a combination exist for its kind. The dry run must refuse the others.
func possible(c []string) bool {
	closed := c[featureKind] == "closed"
	return !closed || (c[featureMix] == "0" && c[featurePlacement] == "")
}

// coveringSet returns combinations in which each pair of values occurs. A pair occurs in a possible combination if it
// can.
func coveringSet() (set [][]string) {
	all := [][]string{nil}
	for _, values := range features {
		var longer [][]string
		for _, c := range all {
			for _, value := range values {
				longer = append(longer, append(slices.Clone(c), value))
			}
		}
		all = longer
	}

	rand.New(rand.NewPCG(1, 1)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	covered := map[string]bool{}
	fresh := func(c []string) (pairs []string) {
		for i := range c {
			for j := range i {
				if pair := fmt.Sprint(i, j, c[i], "|", c[j]); !covered[pair] {
					pairs = append(pairs, pair)
				}
			}
		}
		return pairs
	}

	for _, candidates := range [][][]string{
		slices.DeleteFunc(slices.Clone(all), func(c []string) bool { return !possible(c) }), all,
	} {
		for {
			best := slices.MaxFunc(candidates, func(a, b []string) int { return cmp.Compare(len(fresh(a)), len(fresh(b))) })
			pairs := fresh(best)
			if len(pairs) == 0 {
				break
			}
			for _, pair := range pairs {
				covered[pair] = true
			}
			set = append(set, best)
		}
	}
	return set
}

// Each combination either works, from the benchmark to the published comparison, or the dry run refuses it.
func TestFeaturesCombine(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	set := coveringSet()
	t.Logf("%d combinations", len(set))
	sample := slices.IndexFunc(set, func(c []string) bool {
		return c[featureRounds] == "resume" && c[featureKind] == "steady"
	})
	for i, c := range set {
		if *allPairs || i == sample || !possible(c) {
			t.Run(strings.Join(strings.Fields(strings.Join(c, " ")), ","), func(t *testing.T) {
				(&combination{T: t, values: c, dir: t.TempDir()}).check()
			})
		}
	}
}

// combination runs the commands of one combination in its directory.
type combination struct {
	*testing.T
	values []string
	dir    string
}

// run runs raftmark, and interrupts it at the first line of its output that contains interruptAt, if that is set.
func (c *combination) run(interruptAt string, args []string, want ...exit.Code) (string, exit.Code) {
	c.Helper()
	self, err := os.Executable()
	if err != nil {
		c.Fatal(err)
	}

	if interruptAt != "" { // the default progress omits the rounds
		args = slices.Concat(args, []string{"--progress", "plain"})
	}

	cmd := exec.CommandContext(c.Context(), self, args...)
	cmd.Dir = c.dir
	pipe, err := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		c.Fatal(err)
	}

	var out strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		out.WriteString(lines.Text() + "\n")
		if interruptAt != "" && strings.Contains(lines.Text(), interruptAt) {
			_ = cmd.Process.Signal(os.Interrupt) // it may have finished
			interruptAt = ""
		}
	}

	_ = cmd.Wait() // the exit code tells
	code := exit.Code(cmd.ProcessState.ExitCode())
	if !slices.Contains(want, code) {
		c.Fatalf("raftmark %s: got exit code %d, want one of %v\n%s", strings.Join(args, " "), code, want, out.String())
	}
	return out.String(), code
}

func (c *combination) arguments() []string {
	v := c.values
	axis := map[bool]string{true: "transport=tcp,tls", false: "timeout=10s,11s"}[v[featureKind] == "closed"]
	args := "bench toy.yaml -L " + axis + " " + v[featurePlacement] + " " + v[featureFaults]
	if v[featureKind] != "closed" || v[featureMix] != "0" {
		args += " -L read_share=" + v[featureMix]
	}
	if v[featurePlacement] == "--system raftmark" {
		args += " --set election_timeout=1000"
	} else {
		args += " -L election=1s..2s/100ms"
	}
	if rounds := v[featureRounds]; rounds != "once" {
		args += " --budget " + map[bool]string{true: "20m", false: "1s"}[rounds == "interrupt"]
	}
	if v[featureThreshold] != "" {
		args += " --threshold " + map[bool]string{true: "response.p50<5s", false: "throughput>1"}[hasFaults(v)]
	}
	return strings.Fields(args)
}

var advisedCommand = regexp.MustCompile(`(?m)^  \S+ (bench .*)$`)

func (c *combination) check() {
	v := c.values
	if v[featurePlacement] == "--system raftmark" {
		need.Linux(c.T, "starting the nodes of a system file")
	} else if v[featurePlacement] == "-L loss=0.1%" {
		need.Lab(c.T)
	}
	if err := os.WriteFile(filepath.Join(c.dir, "toy.yaml"), []byte(toyScenarios[v[featureKind]]), 0o600); err != nil {
		c.Fatal(err)
	}

	args := c.arguments()
	out, code := c.run("", append(args, "--dry-run"), exit.OK, exit.UsageError)
	if refused := code != exit.OK || strings.Contains(out, "has no effect"); !possible(v) && !refused {
		c.Fatalf("the dry run accepts %q:\n%s", args, out)
	} else if !possible(v) {
		return
	} else if code != exit.OK {
		c.Fatalf("the dry run refuses %q:\n%s", args, out)
	}

	need.Cluster(c.T)
	measured := []exit.Code{exit.OK, exit.Inconclusive, exit.Invalid} // the host may be busy
	if v[featureRounds] == "interrupt" {
		out, _ = c.run("round 1:", append(args, "-o", "one"), exit.Interrupted, exit.Invalid)
	} else {
		out, _ = c.run("", append(args, "-o", "one"), measured...)
	}

	c.run("", strings.Fields("publish one -o site"), exit.OK)
	resumed := false
	for _, advice := range advisedCommand.FindAllStringSubmatch(out, -1) {
		advised := strings.Fields(strings.ReplaceAll(advice[1], "'", ""))
		c.run("", append(advised, "--dry-run"), exit.OK)
		if slices.Contains(advised, "--resume") && v[featureRounds] != "budget" {
			c.run("round 2:", advised, append(measured, exit.Interrupted)...)
			resumed = true
		}
	}

	if v[featureRounds] == "resume" && !resumed {
		defer c.Skip("the result was decided or invalid, so there was nothing to resume")
	}
	c.run("", strings.Fields("report one"), exit.OK, exit.Invalid)
	c.run("", strings.Fields("compare one"), measured...)
	if err := os.CopyFS(filepath.Join(c.dir, "two"), os.DirFS(filepath.Join(c.dir, "one"))); err != nil {
		c.Fatal(err)
	}

	c.run("", strings.Fields("publish one two toy.yaml -o site --compare one,two"), exit.OK)
	c.run("", strings.Fields("publish --check site"), exit.OK)
	c.checkPage()
}

// checkPage checks that the published page states what ran.
func (c *combination) checkPage() {
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(c.dir, name))
		if err != nil {
			c.Fatal(err)
		}
		return string(text)
	}
	if read("site/one/benchfmt.txt") != read("one/benchfmt.txt") {
		c.Error("the site has other rounds than the result")
	}

	v := c.values
	page := read("site/one/report/report.md")
	closed := v[featureKind] == "closed" || v[featureKind] == "capacity"
	reads := map[string]string{"0": " 0% reads", "0.5": " 50% reads", "1": " 100% reads"}[v[featureMix]]
	for text, want := range map[string]bool{
		"closed loop": closed,
		reads:         v[featureKind] != "closed",
		"leader-kill": hasFaults(v) && v[featureFaults] == "",
		"Over time":   v[featureKind] == "long" && v[featureRounds] == "once",
	} {
		if strings.Contains(page, text) != want {
			c.Errorf("the page mentions %q: %t, want %t", text, !want, want)
		}
	}
}
