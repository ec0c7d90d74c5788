package reports_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// conditionsHTMLForHosts returns the measurement conditions in the HTML page of a small report whose nodes ran on the
// named hosts.
func conditionsHTMLForHosts(t *testing.T, names ...string) string {
	t.Helper()
	o := reporttest.Small()
	o.Hosts = names
	page := reporttest.Read(t, cachedReport(t, o).dir, result.ReportDir, "index.html")
	return regexp.MustCompile(`(?s)<p class="trust">.*?</dl>`).FindString(page)
}

// markdownForHosts returns the Markdown of a small report whose nodes ran on the named hosts.
func markdownForHosts(t *testing.T, names ...string) string {
	t.Helper()
	o := reporttest.Small()
	o.Hosts = names
	return reporttest.Read(t, cachedReport(t, o).dir, result.ReportDir, "report.md")
}

func wantContains(t *testing.T, page string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(page, text) {
			t.Errorf("the page does not contain %q", text)
		}
	}
}

func wantOmits(t *testing.T, page string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if i := strings.Index(page, text); i >= 0 {
			t.Errorf("the page contains unwanted text: %q", page[max(0, i-60):min(len(page), i+len(text)+60)])
		}
	}
}

// The page of a multi-host run omits statements that only apply to a single host, and omits login names.
func TestMultiHostPage(t *testing.T) {
	page := markdownForHosts(t, "me@vm1", "me@vm2", "vm3")
	wantContains(t, page, "The nodes ran on 3 hosts",
		"processor 4 × Example CPU", "socket buffers up to 208 KiB", "MTU 1500", "limits none",
		"known to within 190 µs in all trials",
		"--hosts vm1,vm2,vm3", "3 pages of memory (host vm1)", "to the follower and back", "may be apart by up to 190 µs")
	wantOmits(t, page, "me@", "one machine", "single host", "share one host", "Clients and servers share", "this host",
		"this machine", "one monotonic clock", "All nodes read one clock", "acknowledgement: back")
	wantContains(t, conditionsHTMLForHosts(t, "me@vm1", "me@vm2", "vm3"), "processes on 3 hosts",
		"times include these hosts")
	// A property that differs between the hosts gets its own column in the host table.
	if !regexp.MustCompile(`\| node \| host \| file system \| +fsync`).MatchString(page) ||
		!regexp.MustCompile(`\| +3 +\| vm3 +\| xfs `).MatchString(page) {
		t.Error("the page has no table of the hosts with their file systems")
	}
}

// Three host entries that name the same host count as one host.
func TestRepeatedHostCountsOnce(t *testing.T) {
	page := markdownForHosts(t, "local", "local", "local")
	wantContains(t, conditionsHTMLForHosts(t, "local", "local", "local"), "processes on one 2-core host", "compare ratios")
	wantContains(t, page, "the load generator share one host with 2 CPUs")
	wantOmits(t, page, "3 hosts")
}

func TestPageStatesLoadGeneratorPlacement(t *testing.T) {
	wantContains(t, markdownForHosts(t, "local", "vm2", "vm3"), "The nodes ran on 3 hosts",
		"The load generator and node 1 share a host")
	page := markdownForHosts(t, "vm1", "vm1", "vm1")
	wantContains(t, page, "the load generator has its own")
	wantContains(t, conditionsHTMLForHosts(t, "vm1", "vm1", "vm1"), "processes on one host", "compare ratios")
	wantOmits(t, page, "load generator share")
}

// Failover phases that are shorter than the clock uncertainty are omitted, and the page reports how many were omitted.
func TestPhasesShorterThanClockUncertaintyAreOmitted(t *testing.T) {
	o := reporttest.Small()
	o.Hosts = []string{"vm1", "vm2", "vm3"}
	o.Amend = func(_ *result.Summary, trials *[]result.Trial) {
		for i := range *trials {
			(*trials)[i].ClockBoundUs = 30_000
		}
	}
	dir := reporttest.WriteTrials(t, o)
	reporttest.Render(t, dir)
	page := reporttest.Read(t, dir, result.ReportDir, "report.md")
	wantContains(t, page, "12 values shorter than the uncertainty of the hosts' clocks",
		"Each node's timestamps may be off by up to 30.0 ms")
	wantOmits(t, page, "lasting leader is elected")
	if accuratePage := markdownForHosts(t, o.Hosts...); !strings.Contains(accuratePage, "lasting leader is elected") {
		t.Error("the election phase is missing even with accurate clocks")
	}
}

func TestSingleHostPageOmitsHostDetails(t *testing.T) {
	page := reporttest.Read(t, cachedReport(t, reporttest.Small()).dir, result.ReportDir, "report.md")
	wantContains(t, page, "processes on one 2-core host", "one monotonic clock", "All nodes read one clock")
	wantOmits(t, page, "The hosts of the nodes", "clock within")
}
