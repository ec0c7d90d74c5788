package fault

import (
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/faultkind"
)

// The kinds of faults.
const (
	LeaderKill      = result.KindLeaderKill
	LeaderDiskStall = result.KindLeaderDiskStall
	LeaderDiskSlow  = result.KindLeaderDiskSlow
	PowerLoss       = result.KindPowerLoss
	HostLoss        = result.KindHostLoss
	PodDelete       = result.KindPodDelete
	NoOp            = result.KindNoOp

	LeaderPause    = result.KindLeaderPause
	LeaderShutdown = result.KindLeaderShutdown
	LeaderTransfer = result.KindLeaderTransfer
	FollowerKill   = result.KindFollowerKill
	FollowerSlow   = result.KindFollowerSlow
	RollingRestart = result.KindRollingRestart
	Chaos          = result.KindChaos

	LeaderIsolate     = result.KindLeaderIsolate
	LeaderIsolateSend = result.KindLeaderIsolateSend
	LeaderIsolateRecv = result.KindLeaderIsolateRecv
	PartialPartition  = result.KindPartialPartition
	Bridge            = result.KindBridge
	Flapping          = result.KindFlapping
)

// Kinds returns the names of all fault kinds.
func Kinds() []string { return faultkind.Names() }

// Describe returns a short description of a fault kind.
func Describe(kind string) string {
	if k, ok := faultkind.Find(kind); ok {
		return k.Does
	}
	return "unknown"
}

// Election says whether a fault causes a leader election.
type Election = faultkind.Election

// The values of Election.
const (
	ElectionNone     = faultkind.ElectionNone // an election is unexpected
	ElectionPossible = faultkind.ElectionPossible
	ElectionSure     = faultkind.ElectionSure // a trial is valid only if an election occurs
)

// Traits describe a kind of fault: its target, its requirements and its expected effect.
type Traits = faultkind.Traits

// Of returns the traits of a kind. An unknown kind has the traits of [NoOp].
func Of(kind string) Traits {
	k, ok := faultkind.Find(kind)
	if !ok {
		k, _ = faultkind.Find(NoOp)
	}
	return k.Traits
}

// verbs returns the event kinds that record the injection and the healing of a fault. Either result is "" if there is
// no such action, or if the Injection lists its own steps.
func verbs(t Traits) (hit, heal string) {
	switch {
	case t.Mixed:
		return "", ""
	case t.Orderly && t.Kills:
		return "", result.EventRestart
	case t.Kills:
		return result.EventKill, result.EventRestart
	case t.Disk:
		return result.EventBreakDisk, result.EventHealDisk
	case t.Links:
		return result.EventCutLinks, result.EventHealLinks
	case t.Pauses && t.Follower:
		return result.EventSlow, result.EventEndSlow
	case t.Pauses:
		return result.EventPause, result.EventResume
	default:
		return "", ""
	}
}

// Hits returns the steps that record a fault taking effect, in addition to those of its [Injection].
func Hits(kind string, node uint64, members []uint64, at time.Duration) []Step {
	verb, _ := verbs(Of(kind))
	return steps(kind, node, members, at, verb)
}

// Heals returns the steps that record the healing of a fault.
func Heals(kind string, node uint64, members []uint64, at time.Duration) []Step {
	_, verb := verbs(Of(kind))
	return steps(kind, node, members, at, verb)
}

func steps(kind string, node uint64, members []uint64, at time.Duration, verb string) []Step {
	if verb == "" || node == 0 {
		return nil
	}
	nodes := []uint64{node}
	if Of(kind).All {
		nodes = members
	}
	var done []Step
	for _, n := range nodes {
		done = append(done, Step{At: at, Node: n, Kind: verb, Note: kind})
	}
	return done
}
