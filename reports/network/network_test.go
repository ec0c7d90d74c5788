package network_test

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/network"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// renderStudy writes a study (a comparison of QUIC and TCP on a grid of emulated networks) and renders its page.
func renderStudy(t *testing.T, o resulttest.NetworkOptions) (dir, html string) {
	t.Helper()
	dir = t.TempDir()
	if err := resulttest.WriteNetworks(dir, o); err != nil {
		t.Fatal(err)
	}
	page, err := network.Render(dir)
	if err != nil {
		t.Fatal(err)
	}
	if want := filepath.Join(dir, "index.html"); page != want {
		t.Errorf("got the page %s, want %s", page, want)
	}
	return dir, reporttest.Read(t, page)
}

// contains checks that the page contains every phrase. It treats no-break spaces as spaces.
func contains(t *testing.T, html string, phrases ...string) {
	t.Helper()
	html = strings.ReplaceAll(html, "\u00a0", " ")
	for _, want := range phrases {
		if !strings.Contains(html, want) {
			t.Errorf("the page does not contain %q", want)
		}
	}
}

func TestNetworkMapGolden(t *testing.T) {
	t.Parallel()
	dir, html := renderStudy(t, resulttest.NetworkOptions{})
	contains(t, html, ">OK</b>", "9 networks", "6 runs of each stack", "may be chance, given 9 comparisons",
		"<code>raftmark report DIR</code>")
	for _, name := range []string{"quic-over-tcp.svg", "quic-over-tcp.csv"} {
		reporttest.Golden(t, *update, strings.Replace(name, ".", ".golden.", 1), reporttest.Read(t, dir, "figures", name))
	}
}

// The page depends only on the networks' results, and rendering leaves other files in the directory untouched.
func TestRenderIsIdempotent(t *testing.T) {
	t.Parallel()
	dir, firstHTML := renderStudy(t, resulttest.NetworkOptions{})
	note := filepath.Join(dir, "figures", "note.txt")
	if err := os.WriteFile(note, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}

	page, err := network.Render(dir)
	if err != nil {
		t.Fatal(err)
	}
	if secondHTML := reporttest.Read(t, page); secondHTML != firstHTML {
		t.Error("the page differs when it is rendered again")
	}
	if reporttest.Read(t, note) != "mine" {
		t.Error("rendering modified a file that the user created")
	}
	if tempFiles, err := filepath.Glob(filepath.Join(dir, ".*")); err != nil || len(tempFiles) > 0 {
		t.Errorf("got leftover temporary files %v, %v", tempFiles, err)
	}
}

// Networks that have not been measured yet have empty cells in the chart, and the page states how many there are.
func TestIncompleteStudy(t *testing.T) {
	t.Parallel()
	o := resulttest.NetworkOptions{}
	dir := t.TempDir()
	if err := resulttest.WriteNetworks(dir, o); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"128B-rtt1ms-loss0", "128B-rtt50ms-loss3"} {
		if err := os.RemoveAll(filepath.Join(dir, "cells", name)); err != nil {
			t.Fatal(err)
		}
	}
	page, err := network.Render(dir)
	if err != nil {
		t.Fatal(err)
	}
	contains(t, reporttest.Read(t, page), "7 networks", "2 not measured yet")
}

func TestOneNetwork(t *testing.T) {
	t.Parallel()
	_, html := renderStudy(t, resulttest.NetworkOptions{RoundTripsMs: []float64{10}, LossPercent: []float64{1}, Runs: 2})
	contains(t, html, "1 network ", "fewer than three runs per stack")
}

func TestInvalidNetworksAreCounted(t *testing.T) {
	t.Parallel()
	invalidWhere := func(isInvalid func(loss float64) bool) resulttest.NetworkOptions {
		return resulttest.NetworkOptions{Amend: func(_, loss float64, s *result.Summary) {
			if isInvalid(loss) {
				s.Verdict, s.Arms[0].Validity = result.VerdictInvalid, []string{"run 1: the machine was too busy"}
			}
		}}
	}
	_, html := renderStudy(t, invalidWhere(func(loss float64) bool { return loss == 1 }))
	contains(t, html, "3 of the 9 networks measured", "not valid",
		"1 ms, 1% loss: TCP cubic: run 1: the machine was too busy")
	if strings.Contains(html, ">OK</b>") {
		t.Error("the whole study is marked as valid")
	}
	_, html = renderStudy(t, invalidWhere(func(float64) bool { return true }))
	contains(t, html, `<h1 class="bad">INVALID</h1>`, "No network is valid, of 9 measured")
}

func TestRepeatedRunsAreCounted(t *testing.T) {
	t.Parallel()
	_, html := renderStudy(t, resulttest.NetworkOptions{Amend: func(rtt, _ float64, s *result.Summary) {
		if rtt == 10 {
			s.Arms[0].Validity = append(s.Arms[0].Validity, "note: measured again: run 1: the generator was late")
		}
	}})
	contains(t, html, "repeated: 3 with TCP cubic.", ">OK</b>")
}

func TestLostWriteMakesTitleUnsafe(t *testing.T) {
	t.Parallel()
	_, html := renderStudy(t, resulttest.NetworkOptions{Amend: func(rtt, loss float64, s *result.Summary) {
		if rtt == 10 && loss == 3 {
			s.Verdict, s.Arms[1].Safety.Lost = result.VerdictUnsafe, 2
		}
	}})
	contains(t, html, `<h1 class="bad">UNSAFE</h1>`, "10 ms, 3% loss: QUIC: 2 acknowledged writes are lost.")
}

func TestOverloadedTransportHasNoRatio(t *testing.T) {
	t.Parallel()
	dir, html := renderStudy(t, resulttest.NetworkOptions{Amend: func(rtt, loss float64, s *result.Summary) {
		if loss == 3 && rtt == 50 {
			s.Arms[0].Steady.AchievedPerS = 120
			late := s.Arms[1].Steady
			late.AchievedPerS = 0
			late.CommittedPerS = 105
			late.Unknown = 1000
		}
	}})
	contains(t, html, "no ratio", "120/s of 200/s: overloaded", "105/s committed of 200/s: overloaded")
	data := reporttest.Read(t, dir, "figures", "quic-over-tcp.csv")
	if !strings.Contains(data, "50,3,,,,,true") {
		t.Errorf("the chart data has a ratio for an overloaded network:\n%s", data)
	}
}

func TestRenderRejectsMissingOrCorruptStudy(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if _, err := network.Render(dir); !errors.Is(err, network.ErrNotStudy) {
		t.Errorf("got %v, want %v", err, network.ErrNotStudy)
	}
	if err := resulttest.WriteNetworks(dir, resulttest.NetworkOptions{}); err != nil {
		t.Fatal(err)
	}
	truncatedFile := filepath.Join(dir, "cells", "128B-rtt1ms-loss0", result.SummaryFile)
	if err := os.Truncate(truncatedFile, 99); err != nil {
		t.Fatal(err)
	}
	if _, err := network.Render(dir); err == nil || !strings.Contains(err.Error(), truncatedFile) {
		t.Errorf("got %v, want an error that names %s", err, truncatedFile)
	}
	if _, err := os.Stat(filepath.Join(dir, "index.html")); !os.IsNotExist(err) {
		t.Errorf("stat of index.html: got %v, want a not-exist error", err)
	}
}

// Each additional payload size gets its own chart, and does not affect the title.
func TestEachPayloadSizeGetsItsOwnChart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	largePayload := studyWithQUICRatio(constantRatio(4))
	largePayload.Payload = "16KiB"
	largePayload.RoundTripsMs = []float64{10}
	for _, o := range []resulttest.NetworkOptions{studyWithQUICRatio(constantRatio(.5)), largePayload} {
		if err := resulttest.WriteNetworks(dir, o); err != nil {
			t.Fatal(err)
		}
	}

	page, err := network.Render(dir)
	if err != nil {
		t.Fatal(err)
	}

	contains(t, reporttest.Read(t, page), "12 networks",
		"better in 9 of 9 networks</h1>",
		"latency, writes of 16 KiB", "With writes of 16 KiB: QUIC", "worse in 3 of 3 networks", "10 ms, 1% loss, 16 KiB")
	if data := reporttest.Read(t, dir, "figures", "quic-over-tcp-16384B.csv"); strings.Count(data, ",TCP,true") != 3 {
		t.Errorf("want 3 networks in which TCP is better, got\n%s", data)
	}
}
