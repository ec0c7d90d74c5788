package result

import "github.com/raftmark/raftmark/internal/faultkind"

// The fault kinds. docs/reference/faults.md describes them.
const (
	KindLeaderKill      = faultkind.LeaderKill
	KindLeaderDiskStall = faultkind.LeaderDiskStall
	KindLeaderDiskSlow  = faultkind.LeaderDiskSlow
	KindPowerLoss       = faultkind.PowerLoss
	KindHostLoss        = faultkind.HostLoss
	KindPodDelete       = faultkind.PodDelete
	KindNoOp            = faultkind.NoOp
	// KindLeaderStop stops the leader when all nodes share one process.
	KindLeaderStop = "leader-stop"

	KindLeaderPause    = faultkind.LeaderPause
	KindLeaderShutdown = faultkind.LeaderShutdown
	KindLeaderTransfer = faultkind.LeaderTransfer
	KindFollowerKill   = faultkind.FollowerKill
	KindFollowerSlow   = faultkind.FollowerSlow
	KindRollingRestart = faultkind.RollingRestart
	KindChaos          = faultkind.Chaos

	KindLeaderIsolate     = faultkind.LeaderIsolate
	KindLeaderIsolateSend = faultkind.LeaderIsolateSend
	KindLeaderIsolateRecv = faultkind.LeaderIsolateRecv
	KindPartialPartition  = faultkind.PartialPartition
	KindBridge            = faultkind.Bridge
	KindFlapping          = faultkind.Flapping
)

// kindOf looks up a fault kind.
func kindOf(kind string) faultkind.Kind {
	k, _ := faultkind.Find(kind)
	return k
}

// ElectionFollows reports whether a fault of the kind must lead to an election.
func ElectionFollows(kind string) bool { return kindOf(kind).Election == faultkind.ElectionSure }

// Survived reports whether the leader is expected to stay leader during a fault of the kind.
func Survived(kind string) bool {
	return kindOf(kind).Election == faultkind.ElectionNone && kind != KindNoOp
}

// CutsLinks reports whether a fault of the kind partitions the network.
func CutsLinks(kind string) bool { return kindOf(kind).Links }

// HitsFollower reports whether a fault of the kind affects a follower instead of the leader.
func HitsFollower(kind string) bool { return kindOf(kind).Follower }

// HandsOver reports whether a fault of the kind transfers leadership, so that no failure needs to be detected.
func HandsOver(kind string) bool { return kindOf(kind).Orderly }

// Mixed reports whether a fault of the kind has several steps that may each remove the leader. Its trials have no
// failover phases.
func Mixed(kind string) bool { return kindOf(kind).Mixed }
