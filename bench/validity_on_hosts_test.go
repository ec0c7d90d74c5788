package bench

import (
	"cmp"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

// evidence says how a validity rule gets its evidence with --hosts, or why it has none.
type evidence int

const (
	// These rules apply.
	byLoad      evidence = iota // from the operations and the faults, which are the same everywhere
	onLoadHost                  // from the load generator's host, which the finding names
	onEveryHost                 // from the agents and the monitor of each host
	byNodes                     // from the status and the events of raftmark's nodes, as on one host
	saysSo                      // it names the faults that a safety search cannot inject there

	// These rules judge something that does not happen on hosts.
	inSlices
	inLab
	inProcess
	ofTransports
	ofService
	ofEarlierReleases
)

var rulesOnHosts = map[evidence][]string{
	byLoad: {
		finding.WritesLost, finding.LostWriteTimes, finding.LostWriteExample, finding.NotLinearizable,
		finding.PipelineReordered, finding.PipelineUntested, finding.KeysUnread, finding.KeysEvicted,
		finding.ServerEvicted, finding.ReadsMissed, finding.KeysSkipped, finding.LinearizabilityUndecided,
		finding.DeposedUntested, finding.SafetyStopped, finding.SafetyUntested, finding.NullMachine,
		finding.RateNotAchieved, finding.NotAcknowledged, finding.NoneAcknowledged, finding.WritesHeld,
		finding.LatencyDrift, finding.TailAboveLimit, finding.TooFewOperations, finding.FirstRateMissed,
		finding.RateNotSustained, finding.TailCliff, finding.ClosedLoopStalled, finding.ConcurrencyLimit,
		finding.SearchRangeLimit, finding.TimingError, finding.MaintenanceFailed, finding.NoFailover,
		finding.OutageUnfinished, finding.NotRecovered, finding.NotSettled, finding.StopFailed,
		finding.StopUnsupported, finding.HealFailed, finding.OldLeaderReturned, finding.OutageAfterFailover,
		finding.OutageCorrected, finding.OutageCorrectedBound, finding.OutageCoarse, finding.OutageUnobserved,
		finding.RecoveryUnknown, finding.RecoveryHeld, finding.SearchNotSettled, finding.SearchStopped,
		finding.MeasuredAgain, finding.DurabilityNone, finding.DurabilityMem, finding.Interrupted, finding.Unfinished,
		finding.RoundsKept, finding.EndedEarly, finding.NothingMeasured, finding.Other, finding.TrialStalled,
	},
	onLoadHost: {
		finding.GeneratorLate, finding.LatencyInflated, finding.ClockStep, finding.Suspended, finding.ClientLimit,
		finding.DriverLimit, finding.GeneratorLimit, finding.LoadLimited, finding.SearchDiskLimit,
		finding.HostPartlyObserved,
		finding.BandwidthUnknown,
	},
	onEveryHost: {
		finding.HostBusy, finding.HostPaused, finding.DiskStalled, finding.OnlyBounds, finding.HostUnobserved,
		finding.ProcessesUnknown, finding.CPUQuotaExhausted, finding.CPUThrottled, finding.CPUSteal, finding.Swapped,
		finding.ThermalThrottling, finding.MemoryLimit, finding.DiskFull, finding.StorageUnstable,
		finding.WorkUnfinished, finding.SharedHost, finding.HostsUnused, finding.HostsAliased,
		finding.SystemVersionsDiffer, finding.HostVersion, finding.HostBuild, finding.LeaderVaried,
		finding.LeaderUnplaced, finding.LeaderByChance, finding.LeaderOnFirstHost, finding.LeaderDistant,
	},
	byNodes: {
		finding.LogsDiffer, finding.StatesDiffer, finding.ReplicasBehind, finding.FollowerBehind,
		finding.LogsUndecided, finding.LogsCompacted, finding.LogsPartlyCompared, finding.UDPBuffersCapped,
		finding.UDPOffloadMissing, finding.RuntimeDiffers, finding.NoNewLeader, finding.EventsDropped,
		finding.SpuriousElection, finding.CatchUpIncomplete, finding.BacklogShort, finding.SnapshotNotNeeded,
		finding.SnapshotNotInstalled, finding.RestartsIncomplete, finding.StagesDisordered, finding.StagesPartial,
	},
	saysSo: {
		finding.LeftOut,
	},
	inSlices: {
		finding.InSlices, finding.TrialsInTurns, finding.StallDiscarded, finding.WholeRuns,
	},
	inLab: {
		finding.WireInflated, finding.WireLate, finding.WireSlow, finding.WireLoss,
	},
	inProcess: {
		finding.ProposalsFailed, finding.TooFewRuns,
	},
	ofTransports: {
		finding.PointDisturbed, finding.RowsDisturbed, finding.HeartbeatsLate, finding.TooFewRoundTrips,
		finding.MessageLost, finding.InterferenceUnknown,
	},
	ofService: {
		finding.ServerDown,
	},
	ofEarlierReleases: {
		finding.LateSends, finding.GeneratorPaused, finding.TraceFull, finding.LinkIgnored, finding.SyncDelayIgnored,
		finding.LeaderUnknown,
	},
}

func TestEveryValidityRuleIsDecidedForHosts(t *testing.T) {
	for _, kind := range finding.Catalog() {
		var got []evidence
		for e, codes := range rulesOnHosts {
			if slices.Contains(codes, kind.Code) {
				got = append(got, e)
			}
		}

		if len(got) != 1 {
			t.Errorf("%s is listed %d times: make it work with --hosts, and list it once", kind.Code, len(got))
		} else if kind.OfLoadHost != (got[0] == onLoadHost) {
			t.Errorf("%s: OfLoadHost is %t, which the table contradicts", kind.Code, kind.OfLoadHost)
		}
	}
}

// A rule without evidence on hosts is harmless only if nothing that it would judge can run there.
func TestHostsRefuseWhatTheirRulesCannotJudge(t *testing.T) {
	hosts := []string{"vm1", "vm2", "vm3"}
	for e, c := range map[evidence]struct {
		builtin, placement string
		refused            bool
	}{
		byLoad:       {"quick", "", false},
		inLab:        {"quick", scenario.PlacementNetns, true},
		inProcess:    {"closed", "", true},
		ofTransports: {"transport", "", true},
		ofService:    {"quick", scenario.PlacementService, true},
	} {
		s, err := LoadScenario(c.builtin)
		if err != nil {
			t.Fatal(err)
		}
		s.Placement = cmp.Or(c.placement, s.Placement)

		err = Options{Scenario: scenario.OnHosts(s), Hosts: hosts, Dir: t.TempDir()}.Validate()
		if (err != nil) != c.refused {
			t.Errorf("%v: got error %v, want a refusal: %t", rulesOnHosts[e], err, c.refused)
		}
	}

	s := scenario.OnHosts(scenario.Default())
	if s.Faults = nil; scenario.NeedsWholeRuns(s) == "" {
		t.Errorf("%v: got slices on hosts", rulesOnHosts[inSlices])
	}
}
