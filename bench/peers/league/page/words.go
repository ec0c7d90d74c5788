package page

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/peers/league"
)

// faultWords holds the page's descriptions of a fault kind.
type faultWords struct {
	head string // panel title
	when string // clause that completes "the outage ..."
	done string // exact description of the injected fault
}

func wordsOf(kind string) faultWords {
	switch kind {
	case faultkind.LeaderKill:
		return faultWords{"Leader killed", "when the leader is killed", "SIGKILL to all processes of the leader's node"}
	case faultkind.LeaderShutdown:
		return faultWords{"Leader shut down", "when the leader shuts down gracefully", "SIGTERM to the leader's node"}
	case faultkind.LeaderPause:
		return faultWords{"Leader frozen", "when the leader is frozen", "SIGSTOP to all processes of the leader's node"}
	case faultkind.PowerLoss:
		return faultWords{
			"All nodes lose power", "when all nodes lose power",
			"SIGKILL to all nodes at once, and their disks lose what was not synced; they are started again after half a second",
		}
	case faultkind.LeaderPowerLoss:
		return faultWords{
			"Leader loses power", "when the leader loses power",
			"SIGSTOP to the leader's node, and its disk loses what was not synced; it is restarted after the failover",
		}
	case faultkind.LeaderDiskStall:
		return faultWords{
			"Leader's disk hangs", "when the leader's disk hangs",
			fmt.Sprintf("fsync on the leader's disk blocks for %g s", league.DiskBroken.Seconds()),
		}
	case faultkind.LeaderDiskSlow:
		return faultWords{
			"Leader's disk is slow", "when the leader's disk is slow",
			fmt.Sprintf("each fsync on the leader's disk is delayed, for %g s", league.DiskBroken.Seconds()),
		}
	case faultkind.HostLoss:
		return faultWords{
			"Leader's host lost", "when the leader's host is lost",
			"all packets from and to the leader's host are dropped, and its processes are killed",
		}
	case faultkind.LeaderIsolate:
		return faultWords{
			"Leader cut off", "when the leader is cut off from the other nodes",
			"all packets between the leader and the other nodes are dropped; clients reach all nodes",
		}
	}
	k, _ := faultkind.Find(kind)
	name := strings.ReplaceAll(kind, "-", " ")
	return faultWords{name, "after " + name, k.Does}
}

// shortHead returns the title of a small panel. Up to eight panels share the width of the chart.
func shortHead(kind string) string {
	return cmp.Or(map[string]string{
		faultkind.LeaderShutdown: "SIGTERM", faultkind.LeaderPause: "Frozen", faultkind.PowerLoss: "Power loss",
		faultkind.LeaderDiskStall: "Disk hangs", faultkind.LeaderDiskSlow: "Slow disk", faultkind.HostLoss: "Host lost",
		faultkind.LeaderIsolate: "Cut off", faultkind.LeaderPowerLoss: "Leader power",
	}[kind], wordsOf(kind).head)
}
