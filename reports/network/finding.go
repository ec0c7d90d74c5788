package network

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/show"
)

// finding is the result of the study: a title, and the ratios that it rests on.
type finding struct{ title, details string }

// Title is what was found, in one sentence.
func (s *Study) Title() string {
	if s.Stamp != "" {
		return s.Stamp
	}
	return s.finding.title
}

func (s *Study) find() finding {
	f := s.compare(quicStack, s.payload)
	if len(f.comparisons) == 0 {
		return finding{"No valid network has both TCP and QUIC yet", "The study goes on where it stopped: run it again."}
	}
	details := append([]string{fmt.Sprintf("The reference is %s, and writes have %s.", words(s.plainTCP()),
		show.Size(int(s.payload)))}, f.details()...)
	for _, payload := range s.others() {
		if other := s.compare(quicStack, payload); len(other.comparisons) > 0 {
			details = append(details, "With writes of "+show.Size(int(payload))+": "+other.title()+".")
		}
	}
	if void := s.void(); len(void) > 0 {
		var names []string
		for _, c := range void {
			names = append(names, s.called(c))
		}
		details = append(details, fmt.Sprintf("Invalid, and left out of all comparisons: %d of the %s measured (%s).",
			len(void), plural(len(s.cells), "network"), strings.Join(names, "; ")))
	}
	return finding{f.title(), strings.Join(details, " ")}
}

// title counts the networks by their verdict.
func (f family) title() string {
	all := plural(len(f.comparisons), "network")
	if len(f.where(func(k comparison) bool { return k.corrected.Bounded() })) == 0 {
		return fmt.Sprintf("TCP against QUIC is inconclusive: too few runs (%d per stack) to compare %s", f.runsMin(), all)
	}
	faster, slower := len(f.where(comparison.faster)), len(f.where(comparison.slower))
	var title string
	switch {
	case faster+slower == 0:
		return "TCP against QUIC is inconclusive in " + all
	case faster == 0:
		title = fmt.Sprintf("TCP had a lower %s latency than QUIC in %d of %s", f.quantile, slower, all)
	default:
		title = fmt.Sprintf("QUIC had a lower %s latency than TCP in %d of %s", f.quantile, faster, all)
		if slower > 0 {
			title += fmt.Sprintf(", and a higher one in %d", slower)
		}
	}
	if rest := len(f.comparisons) - faster - slower; rest > 0 {
		title += fmt.Sprintf("; the result is inconclusive in %d", rest)
	}
	return title
}

// details give the ratios behind the title, and what the inconclusive comparisons leave open.
func (f family) details() (sentences []string) {
	var significant, uncorrected []string
	var bounds, unbounded []float64
	for _, k := range f.comparisons {
		switch {
		case k.corrected.Significant():
			significant = append(significant, ratioText(k.corrected)+" at "+k.words())
			continue
		case k.corrected.Bounded():
			bounds = append(bounds, k.corrected.Low, k.corrected.High)
		default:
			unbounded = append(unbounded, k.corrected.Ratio)
		}
		if k.single.Significant() {
			uncorrected = append(uncorrected, ratioText(k.single)+" at "+k.words())
		}
	}
	if len(significant) > 0 {
		sentences = append(sentences, fmt.Sprintf("The QUIC/TCP ratio of %s, with its 95 %% confidence interval corrected "+
			"for %s, is %s.", f.quantile, plural(len(f.comparisons), "comparison"), strings.Join(significant, "; ")))
	}
	if len(bounds) > 0 {
		sentences = append(sentences, fmt.Sprintf("Inconclusive does not mean equal: the corrected intervals of those "+
			"networks reach from %.2f to %.2f.", slices.Min(bounds), slices.Max(bounds)))
	}
	if len(unbounded) > 0 {
		sentences = append(sentences, fmt.Sprintf("QUIC/TCP ratios of %.2f to %.2f have no corrected interval and may be "+
			"noise: repeat the study with a higher `--runs`.", slices.Min(unbounded), slices.Max(unbounded)))
	}
	if len(uncorrected) > 0 {
		sentences = append(sentences, "These ratios are significant only without the correction, and need more runs: "+
			strings.Join(uncorrected, "; ")+".")
	}
	return sentences
}
