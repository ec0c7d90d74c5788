package layout

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// codesWithCaveat returns the warnings that a report states in its own words.
func codesWithCaveat() []result.FindingCode {
	return []result.FindingCode{
		finding.HostBusy, finding.OnlyBounds, finding.CPUSteal, finding.CPUThrottled, finding.UDPBuffersCapped,
		finding.HostPaused, finding.DiskStalled, finding.LatencyInflated, finding.WireInflated, finding.LeaderVaried,
		finding.GeneratorLate, finding.ConcurrencyLimit, finding.DurabilityNone, finding.DurabilityMem,
		finding.StorageUnstable, finding.OutageCorrected, finding.OutageCorrectedBound, finding.HostUnobserved,
		finding.KeysSkipped, finding.KeysEvicted,
	}
}

// RankOf returns the rank of a warning. A new code has RankSkew.
func RankOf(code result.FindingCode) Rank {
	switch code {
	case finding.DeposedUntested, finding.PipelineUntested, finding.LinearizabilityUndecided, finding.ServerEvicted:
		return RankSafety
	case finding.DiskFull, finding.HealFailed, finding.MaintenanceFailed, finding.NotSettled, finding.NotRecovered,
		finding.ProposalsFailed, finding.NotAcknowledged:
		return RankFailure
	case finding.LinkIgnored, finding.SyncDelayIgnored, finding.RuntimeDiffers, finding.HostVersion, finding.HostBuild,
		finding.UDPOffloadMissing, finding.LeaderUnknown, finding.LeaderUnplaced:
		return RankUnfair
	case finding.GeneratorLimit, finding.DriverLimit, finding.SearchRangeLimit, finding.SearchDiskLimit,
		finding.OutageCoarse, finding.WorkUnfinished, finding.LoadLimited:
		return RankBound
	case finding.TailCliff, finding.StallDiscarded, finding.LateSends:
		return RankTail
	case finding.RoundsKept, finding.HostsAliased, finding.LeaderDistant:
		return RankScope
	}
	return RankSkew
}

// warningCaveats returns the first warning of each code that no other caveat covers. A new code therefore becomes a
// caveat by default.
func warningCaveats(s *model.Study) (all Caveats) {
	covered := codesWithCaveat()
	for _, f := range s.Summary.Findings {
		if f.Severity != result.SeverityWarning || slices.Contains(covered, f.Code) {
			continue
		}
		covered = append(covered, f.Code)

		text := s.Hosts.Named(f.String()) + alsoFound(s, f)
		if len(s.Arms) > 1 && f.Arm != "" {
			text = format.Arm(s.Calls.Of(f.Arm)) + ": " + text
		} else {
			text = format.Titled(text)
		}
		all = append(all, Caveat{Rank: RankOf(f.Code), Code: f.Code, Text: sentence(text), verbatim: true})
	}
	return all
}

// alsoFound returns a remark with the number of further findings like first, or "" if there are none.
func alsoFound(s *model.Study, first result.Finding) string {
	n := 0
	for _, f := range s.Summary.Findings {
		if f.Code == first.Code && f.Severity == first.Severity {
			n++
		}
	}

	if n == 1 {
		return ""
	}
	return fmt.Sprintf(" (and %d more)", n-1)
}
