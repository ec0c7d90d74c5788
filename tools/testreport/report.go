package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

const module = "github.com/raftmark/raftmark/"

// event is a line of go test -json. Test is empty in an event of the whole package.
type event struct {
	Action, Package, Test, Output string
	OutputType                    string  // "error" for the first line of a test's error
	Elapsed                       float64 // seconds
}

type report struct {
	out io.Writer
	// output holds the lines of each running package, by test. Those of passed and skipped tests are deleted.
	output   map[string]map[string][]string
	packages int
	passed   []event        // without subtests
	failed   []string       // tests without subtests, and packages that failed outside of a test
	skipped  map[string]int // by reason
	// firstError has the first line of each failed test's first error, by its name in failed.
	firstError map[string]string
}

func newReport(out io.Writer) *report {
	return &report{
		out:        out,
		output:     map[string]map[string][]string{},
		skipped:    map[string]int{},
		firstError: map[string]string{},
	}
}

func (r *report) read(events io.Reader) {
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) == nil {
			r.add(e)
		} else {
			fmt.Fprintf(r.out, "%s", line)
		}
		if err != nil {
			break
		}
	}

	for name, output := range r.output { // the packages that were interrupted
		if len(output) > 0 {
			r.finishPackage(event{Action: "fail", Package: name})
		}
	}
}

func (r *report) add(e event) {
	e.Package = strings.TrimPrefix(e.Package, module)
	if r.output[e.Package] == nil {
		r.output[e.Package] = map[string][]string{}
	}

	test, _, subtest := strings.Cut(e.Test, "/")
	if name := e.Package + " " + test; e.OutputType == "error" && r.firstError[name] == "" {
		r.firstError[name] = e.Output
	}

	output := r.output[e.Package]
	switch {
	case e.Action == "build-output":
		fmt.Fprint(r.out, e.Output)
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
		output[e.Test] = append(output[e.Test], e.Output)
	case e.Test == "":
		r.finishPackage(e)
	case e.Action == "pass":
		if !subtest {
			r.passed = append(r.passed, e)
		}
		output[""] = append(output[""], fromCrash(output[e.Test])...)
		delete(output, e.Test)
	case e.Action == "skip":
		r.skipped[lastLog(output[e.Test])]++
		delete(output, e.Test)
	case e.Action == "fail" && !subtest:
		r.failed = append(r.failed, e.Package+" "+e.Test)
	}
}

func (r *report) finishPackage(e event) {
	output := r.output[e.Package]
	switch e.Action {
	case "pass":
		if lines := output[""]; len(lines) > 0 { // the last one has the time, or says that the result is cached
			fmt.Fprint(r.out, strings.Replace(lines[len(lines)-1], module, "", 1))
		}
	case "fail": // after a panic or a timeout, the output belongs to a test that has no result
		for _, test := range slices.Sorted(maps.Keys(output)) {
			if test != "" {
				fmt.Fprintf(r.out, "=== %s %s\n%s", e.Package, test, strings.Join(output[test], ""))
			}
		}
		fmt.Fprint(r.out, strings.Join(output[""], ""))
		if !slices.ContainsFunc(r.failed, func(name string) bool { return strings.HasPrefix(name, e.Package+" ") }) {
			r.failed = append(r.failed, e.Package)
		}
	case "skip": // it has no tests
		delete(r.output, e.Package)
		return
	default:
		return
	}

	r.packages++
	delete(r.output, e.Package)
}

var (
	logLine   = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)
	crashLine = regexp.MustCompile(`^(panic: |fatal error: |WARNING: DATA RACE)`)
)

// fromCrash returns the lines from the first report of the runtime. go test attributes such a report to the test that
// printed last, even if that test passed.
func fromCrash(lines []string) []string {
	if at := slices.IndexFunc(lines, crashLine.MatchString); at >= 0 {
		return lines[at:]
	}
	return nil
}

// lastLog returns the last message that a test logged.
func lastLog(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if match := logLine.FindStringSubmatch(line); match != nil {
			return match[1]
		}
	}
	return "no reason given"
}

func (r *report) printSlowest(n int) {
	n = min(n, len(r.passed))
	if n <= 0 {
		return
	}
	slices.SortStableFunc(r.passed, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Fprintln(r.out, "\nSlowest tests:")
	for _, e := range r.passed[:n] {
		fmt.Fprintf(r.out, "%6.1f s  %s %s\n", e.Elapsed, e.Package, e.Test)
	}
}

// printTotals ends with one line, which has the most frequent reason for a skip. The other reasons precede it.
func (r *report) printTotals(ok bool, elapsed time.Duration) {
	fmt.Fprintln(r.out)
	reasons := slices.SortedFunc(maps.Keys(r.skipped), func(a, b string) int {
		return cmp.Or(r.skipped[b]-r.skipped[a], strings.Compare(a, b))
	})
	skipped := 0
	why := ""
	for i, reason := range reasons {
		skipped += r.skipped[reason]
		if i == 0 {
			why = fmt.Sprintf(" (%d: %s)", r.skipped[reason], reason)
		} else {
			fmt.Fprintf(r.out, "skipped %d: %s\n", r.skipped[reason], reason)
		}
	}

	for _, name := range r.failed { // with the cause, because a CI service may show only the end of the log
		fmt.Fprintf(r.out, "failed: %s\n%s", name, r.firstError[name])
	}
	verdict := "FAIL"
	if ok {
		verdict = "PASS"
	}

	fmt.Fprintf(r.out, "%s in %v: packages %d, tests passed %d, failed %d, skipped %d%s\n",
		verdict, elapsed.Round(time.Second), r.packages, len(r.passed), len(r.failed), skipped, why)
}
