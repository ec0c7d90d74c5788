package network_test

import (
	"math"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/network"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// studyWithQUICRatio returns options for a study, which compares QUIC with TCP on a grid of emulated networks. TCP's
// p99 is 100 ms, and QUIC's p99 is 100 ms multiplied by ratio.
func studyWithQUICRatio(ratio func(rtt, loss float64) float64) resulttest.NetworkOptions {
	return resulttest.NetworkOptions{P99Ms: func(stack string, rtt, loss float64) float64 {
		if stack == "quic" {
			return 100 * ratio(rtt, loss)
		}
		return 100
	}}
}

// constantRatio returns a ratio function that has the same value for every network.
func constantRatio(ratio float64) func(rtt, loss float64) float64 {
	return func(float64, float64) float64 { return ratio }
}

// ratioWhere returns a ratio function whose value is ratio for the matching networks and otherRatio for the others.
func ratioWhere(matches func(rtt, loss float64) bool, ratio, otherRatio float64) func(rtt, loss float64) float64 {
	return func(rtt, loss float64) float64 {
		if matches(rtt, loss) {
			return ratio
		}
		return otherRatio
	}
}

func hasLoss(_, loss float64) bool { return loss >= 1 }

// studyTitle writes a study and returns its title.
func studyTitle(t *testing.T, o resulttest.NetworkOptions) string {
	t.Helper()
	dir := t.TempDir()
	if err := resulttest.WriteNetworks(dir, o); err != nil {
		t.Fatal(err)
	}
	s, err := network.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	return s.Title()
}

const titlePrefix = "QUIC's p99 latency compared with TCP's: "

func TestTitle(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	singleRun := studyWithQUICRatio(ratioWhere(hasLoss, .25, 1))
	singleRun.Runs = 1
	partlyInvalid := studyWithQUICRatio(ratioWhere(hasLoss, .25, 1))
	partlyInvalid.Amend = func(_, loss float64, s *result.Summary) {
		if loss == 1 {
			s.Verdict = result.VerdictInvalid
		}
	}

	for _, c := range []struct {
		options resulttest.NetworkOptions
		want    string
	}{
		{studyWithQUICRatio(constantRatio(1.005)), titlePrefix + "equivalent within 10% in 9 of 9 networks"},
		{studyWithQUICRatio(constantRatio(1.5)), titlePrefix + "worse in 9 of 9 networks"},
		{studyWithQUICRatio(ratioWhere(hasLoss, .25, 1)), "QUIC pays off from 1% loss; below that, use TCP"},
		{studyWithQUICRatio(ratioWhere(hasLoss, .5, 1.3)), "QUIC pays off from 1% loss; below that, use TCP"},
		{studyWithQUICRatio(ratioWhere(hasLoss, 1, .5)), titlePrefix +
			"better in 3 and equivalent within 10% in 6 of 9 networks"},
		{
			studyWithQUICRatio(ratioWhere(func(rtt, loss float64) bool { return 4*loss > rtt }, .5, 1)),
			"QUIC pays off from 1% loss at 1 ms RTT and from 3% at 10 ms; otherwise, use TCP",
		},
		{ // QUIC also wins in one network with less than 3% loss
			studyWithQUICRatio(ratioWhere(func(rtt, loss float64) bool { return loss == 3 || (loss == 0 && rtt == 1) }, .5, 1)),
			"QUIC pays off from 3% loss",
		},
		{singleRun, titlePrefix + "inconclusive in 9 of 9 networks"},
		{partlyInvalid, "QUIC pays off from 3% loss"}, // no advice below 3% loss: half of those results are invalid
	} {
		if got := studyTitle(t, c.options); got != c.want {
			t.Errorf("\n got %s\nwant %s", got, c.want)
		}
	}

	// Even if the title is a recommendation, the page states in how many networks QUIC was better, equivalent or worse.
	for want, o := range map[string]resulttest.NetworkOptions{
		"better in 6 and equivalent within 10% in 3 of 9 networks": studyWithQUICRatio(ratioWhere(hasLoss, .25, 1)),
		"better in 6 and worse in 3 of 9 networks":                 studyWithQUICRatio(ratioWhere(hasLoss, .5, 1.3)),
		"better in 3 and equivalent within 10% in 3 of 6 networks": partlyInvalid,
	} {
		_, html := renderStudy(t, o)
		contains(t, html, want)
	}
}

// The same difference is significant in a study of one network, but unconfirmed after correction for nine comparisons.
func TestVerdictsAreCorrectedForTheNumberOfNetworks(t *testing.T) {
	t.Parallel()
	o := studyWithQUICRatio(constantRatio(1))
	o.Amend = func(_, _ float64, s *result.Summary) { // Student's t is 2.9, with 10 degrees of freedom
		for arm, factor := range []float64{1, 1.17} {
			for i := range s.Arms[arm].SteadyRuns {
				*s.Arms[arm].SteadyRuns[i].ResponseUs.P99 = 1e5 * factor * math.Exp(.05*float64(i))
			}
		}
	}

	_, html := renderStudy(t, o)
	contains(t, html, "unconfirmed in 9 of 9 networks", "may be chance", "1.17 [1.04, 1.32] unconfirmed")
	if strings.Contains(html, "no difference") {
		t.Error(`the page describes an inconclusive comparison as "no difference"`)
	}

	o.RoundTripsMs = []float64{10}
	o.LossPercent = []float64{1}
	if got, want := studyTitle(t, o), titlePrefix+"worse in 1 of 1 network"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// An overloaded transport can lose a comparison, but cannot win or tie one.
func TestOverloadedTransportCannotWinOrTie(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		ratio          float64
		overloadedArms []int
		cell, title    string
	}{
		{.5, []int{0}, "TCP", "better in 9 of 9"},
		{.5, []int{1}, "QUIC", "better in 8 and inconclusive in 1 of 9"},
		{.5, []int{0, 1}, "both", "better in 8 and inconclusive in 1 of 9"},
		{1, []int{0}, "TCP", "10% in 8 and inconclusive in 1 of 9"},
	} {
		o := studyWithQUICRatio(constantRatio(c.ratio))
		o.Amend = func(rtt, loss float64, s *result.Summary) {
			for _, arm := range c.overloadedArms {
				if rtt == 50 && loss == 3 {
					s.Verdict, s.Arms[arm].Steady.AchievedPerS = result.VerdictInvalid, 120
					s.Arms[arm].Validity = []string{"run 2: achieved 120.0/s of 200.0/s offered: below 99 %"}
				}
			}
		}

		dir, html := renderStudy(t, o)
		contains(t, html, ">OK</b>", c.title, "50 ms and 3%: "+c.cell, "120/s of 200/s: overloaded")
		contains(t, reporttest.Read(t, dir, "figures", "quic-over-tcp.csv"), "50,3,,,,")
		contains(t, html, "no ratio under overload")

		o.RoundTripsMs = []float64{50}
		o.LossPercent = []float64{3}
		if got := studyTitle(t, o); got != "OVERLOADED" {
			t.Errorf("study of the overloaded network only: got title %q, want OVERLOADED", got)
		}
	}
}

func TestInvalidNetworkHasNoNumbers(t *testing.T) {
	t.Parallel()
	o := studyWithQUICRatio(constantRatio(.5))
	o.Amend = func(rtt, loss float64, s *result.Summary) {
		if rtt == 50 && loss == 3 {
			s.Verdict = result.VerdictInvalid
		}
	}
	_, html := renderStudy(t, o)
	contains(t, html, "in 8 of 8 networks", "1 of the 9 networks measured (50 ms, 3% loss)")
	contains(t, html, ">invalid<", "0.50 [0.50, 0.50] better")
}

// A study with a time budget runs the transports in paired rounds and compares their mean tail latency. It therefore
// finds a difference even where the p99 values are equal.
func TestPairedStudyComparesMeanTailLatency(t *testing.T) {
	t.Parallel()
	o := studyWithQUICRatio(constantRatio(1))
	o.Amend = func(rtt, loss float64, s *result.Summary) {
		s.Sequential = &result.Sequential{Comparisons: 2}
		for i := range s.Arms[0].SteadyRuns {
			drift := 1e5 * float64(1+i) // affects both arms, so a paired comparison cancels it
			s.Arms[0].SteadyRuns[i].TailMeanUs = drift
			s.Arms[1].SteadyRuns[i].TailMeanUs = (drift + 100) * ratioWhere(hasLoss, .8, 1)(rtt, loss)
		}
	}
	_, html := renderStudy(t, o)
	contains(t, html, "QUIC pays off from 1% loss; below that, use TCP", "at least 6 paired rounds",
		"equivalent within 10% in 9 of 9 networks")
	if strings.Contains(html, "outage, host lost") {
		t.Error("a study without faults has an outage column")
	}
}
