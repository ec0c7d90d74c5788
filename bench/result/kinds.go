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
	// KindLeaderStop stops the leader of an in-process cluster.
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

// ElectionFollows reports whether this kind of fault must cause an election.
func ElectionFollows(kind string) bool { return kindOf(kind).Election == faultkind.ElectionSure }

// Survived reports whether the leader is expected to keep its leadership during this kind of fault.
func Survived(kind string) bool {
	return kindOf(kind).Election == faultkind.ElectionNone && kind != KindNoOp
}

// CutsLinks reports whether this kind of fault partitions the network.
func CutsLinks(kind string) bool { return kindOf(kind).Links }

// HitsFollower reports whether this kind of fault targets a follower instead of the leader.
func HitsFollower(kind string) bool { return kindOf(kind).Follower }

// HandsOver reports whether this kind of fault transfers leadership, so that no failure detection is needed.
func HandsOver(kind string) bool { return kindOf(kind).Orderly }

// Mixed reports whether this kind of fault has several steps, each of which may change the leader. Such trials are not
// split into failover phases.
func Mixed(kind string) bool { return kindOf(kind).Mixed }
