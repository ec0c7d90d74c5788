package fault

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

// verbs returns the event kinds that record the injection and the healing of a fault. Either result is "" if there is
// no such action, or if the Injection lists its own steps.
func verbs(t faultkind.Traits) (hit, heal string) {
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

// Hits returns the steps that record a fault taking effect, in addition to those of its [Injection]. members holds the
// nodes of the cluster, or those of the region if the fault affects one.
func Hits(kind string, node uint64, members []uint64, at time.Duration) []Step {
	verb, _ := verbs(faultkind.TraitsOf(kind))
	return steps(kind, node, members, at, verb)
}

// Heals returns the steps that record the healing of a fault.
func Heals(kind string, node uint64, members []uint64, at time.Duration) []Step {
	_, verb := verbs(faultkind.TraitsOf(kind))
	return steps(kind, node, members, at, verb)
}

func steps(kind string, node uint64, members []uint64, at time.Duration, verb string) []Step {
	if verb == "" || node == 0 {
		return nil
	}
	nodes := []uint64{node}
	if traits := faultkind.TraitsOf(kind); traits.All || traits.Region {
		nodes = members
	}
	var done []Step
	for _, n := range nodes {
		done = append(done, Step{At: at, Node: n, Kind: verb, Note: kind})
	}
	return done
}
