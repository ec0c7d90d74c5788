package reports_test

import (
	"flag"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/network"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
	"github.com/raftmark/raftmark/reports/versus"
)

var pagesDir = flag.String("pages", "", "`directory` for the pages that make check-page opens in a browser")

var (
	tableLabel      = regexp.MustCompile(`<section class="scroll"[^>]* aria-label="([^"]+)"`)
	duplicateSuffix = regexp.MustCompile(` \(\d+\)$`) // the suffix that the page adds to a duplicate label
)

// TestEveryPageKindHasUniqueTableLabels renders one page of each kind and checks that its tables have unique labels.
// The -pages flag keeps the pages for inspection in a browser.
func TestEveryPageKindHasUniqueTableLabels(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := *pagesDir
	if dir == "" {
		dir = t.TempDir()
	}

	twoArms := reporttest.Small()
	twoArms.Trials = 12
	twoArms.Runs = 3
	manyFaults := manyArmsAndFaults()
	manyFaults.Arms = nil
	manyFaults.Trials = 2
	invalid := reporttest.Small()
	invalid.Verdict = result.VerdictInvalid
	invalid.Arms = []string{"transport=tcp"}
	partlyInvalid := reporttest.Small()
	partlyInvalid.Verdict = result.VerdictInvalid
	nonDurable := reporttest.Small()
	nonDurable.Durability = "none"
	axes := []string{"transport=tcp,quic", "batching=on,off", "pipelining=on,off", "rtt=0,10ms"}
	multiHost := reporttest.Small()
	multiHost.Hosts = []string{"me@vm1.example.org", "vm2.example.org", "pod/benchmarks/raftmark-3"}

	for name, write := range map[string]func(dir string) error{
		"two-arms":    func(dir string) error { return resulttest.Write(dir, twoArms) },
		"faults":      func(dir string) error { return resulttest.Write(dir, manyFaults) },
		"invalid":     func(dir string) error { return resulttest.Write(dir, invalid) },
		"invalid-arm": func(dir string) error { return resulttest.Write(dir, partlyInvalid) },
		"volatile":    func(dir string) error { return resulttest.Write(dir, nonDurable) },
		"hosts":       func(dir string) error { return resulttest.Write(dir, multiHost) },
		"matrix":      reporttest.Matrix{Axes: axes, Runs: 3}.Write,
		"overloaded":  reporttest.Matrix{Axes: axes, Runs: 3, Offered: 1000}.Write,
		"saturation":  func(dir string) error { return resulttest.WriteSaturation(dir, resulttest.SaturationOptions{}) },
		"closed":      func(dir string) error { return resulttest.WriteClosed(dir, resulttest.ClosedOptions{}) },
		"exchange":    func(dir string) error { return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{}) },
		"members": func(dir string) error {
			return resulttest.WriteCourse(dir, resulttest.CourseOptions{Kind: "members", Runs: 2})
		},
		"snapshot-catch-up": func(dir string) error {
			return resulttest.WriteCourse(dir, resulttest.CourseOptions{Kind: "snapshot-catch-up"})
		},
	} {
		if err := write(filepath.Join(dir, name)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		rendered, err := reports.RenderVectors(filepath.Join(dir, name))
		if err != nil {
			t.Errorf("render %s: %v", name, err)
			continue
		}
		seen := map[string]bool{}
		for _, label := range tableLabel.FindAllStringSubmatch(reporttest.Read(t, rendered.Page), -1) {
			if seen[label[1]] || duplicateSuffix.MatchString(label[1]) {
				t.Errorf("%s: more than one table is called %q", name, label[1])
			}
			seen[label[1]] = true
		}
	}

	r, err := result.Open(filepath.Join(dir, "two-arms"))
	if err != nil {
		t.Fatal(err)
	}

	comparison, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := comparison.WritePage(filepath.Join(dir, "compare")); err != nil {
		t.Error(err)
	}

	for name, o := range map[string]resulttest.NetworkOptions{
		"networks": {},
		"network":  {RoundTripsMs: []float64{10}, LossPercent: []float64{1}, Runs: 2},
	} {
		if err := resulttest.WriteNetworks(filepath.Join(dir, name), o); err != nil {
			t.Fatal(err)
		}
		if _, err := network.Render(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}

	publishedNames := []string{"two-arms", "invalid", "volatile", "saturation"}
	sources := make([]string, len(publishedNames))
	for i, name := range publishedNames {
		sources[i] = filepath.Join(dir, name)
	}
	if _, err := site.Publish(t.Context(), filepath.Join(dir, "site"), sources, site.Options{}); err != nil {
		t.Error(err)
	}
}
