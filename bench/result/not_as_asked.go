package result

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/finding"
)

// Volatile reports whether the storage is known to lose synced data in a power failure, as tmpfs does. Storage that is
// only suspicious is neither volatile nor [Storage.Stable].
func (s Storage) Volatile() bool { return strings.HasPrefix(s.Verdict, StorageUnstable) }

// invalidateNotAsAsked makes the arms invalid that did not measure what their scenario asked for. Such a benchmark is
// refused or invalid now, but earlier releases ran it with a warning.
func (r *Result) invalidateNotAsAsked() {
	s := &r.Summary
	for i := range s.Arms {
		arm := &s.Arms[i]
		volatile := s.Calibration.Storage.Volatile() && r.needsStableStorage(arm)
		aboutStorage := func(f Finding) bool { return f.Code == finding.StorageUnstable }
		if volatile && !slices.ContainsFunc(s.FindingsOf(arm.Name), aboutStorage) { // a system file got no warning
			r.addFinding(arm, NewFinding(finding.StorageUnstable, 0, finding.Values{"storage": s.Calibration.Storage.Verdict}))
		}

		line := -1 // the index of the finding in arm.Validity
		for j := range s.Findings {
			f := &s.Findings[j]
			if f.Arm != arm.Name {
				continue
			}

			line++
			if !f.Severity.Fails() && ((volatile && aboutStorage(*f)) || f.missedRequest(arm)) {
				f.Severity = SeverityInvalid
				arm.Validity[line] = f.Line()
				if s.Verdict == VerdictOK {
					s.Verdict = VerdictInvalid
				}
			}
		}
	}
}

// needsStableStorage reports whether an arm timed its fsyncs, and did not accept volatile storage.
func (r *Result) needsStableStorage(arm *Arm) bool {
	ofSystemFile := slices.ContainsFunc(r.Manifest.Systems, func(s System) bool { return s.Arm == arm.Name })
	return (arm.Durability == DurabilityFsync || ofSystemFile) &&
		arm.Config["safety"] == nil && arm.Config["allow_volatile"] != true
}

// missedRequest reports whether a finding says that a delay was not applied, that most reads found no value, or that a
// fault missed its target.
func (f Finding) missedRequest(arm *Arm) bool {
	switch f.Code {
	case finding.LinkIgnored, finding.SyncDelayIgnored:
		return true
	case finding.ReadsMissed:
		unwritten := arm.Steady != nil && arm.Steady.Failed+arm.Steady.Unknown+arm.Steady.Shed > 0
		return arm.Reads.Misses > arm.Reads.Hits && !unwritten // such an arm is overloaded or invalid already
	case finding.LeaderUnknown:
		aimed := func(s FaultSummary) bool { return faultkind.AimedAtLeader(s.Kind) }
		return f.Values["nodes"] != 1.0 && slices.ContainsFunc(arm.Faults, aimed)
	default:
		return false
	}
}
