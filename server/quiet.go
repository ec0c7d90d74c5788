package server

import (
	"time"
)

// With lease reads, a follower promises the leader not to vote for a certain time. That promise must survive a restart,
// even with different settings, so the data directory stores the longest promised duration (storage.Cluster.Quiet).

// quiet returns how long this node withholds its vote under its current settings.
func (c Config) quiet() time.Duration {
	if c.Lease == 0 {
		return 0
	}
	return time.Duration(c.ticks(c.ElectionMin)) * c.TickInterval
}

// promised returns the longest time for which this node may have promised to withhold its vote before this start.
func (n *Node) promised() time.Duration {
	if n.dirLock == nil {
		return n.config.quiet()
	}
	return max(n.config.quiet(), n.dirLock.Cluster().Quiet)
}

// quietTicks returns the number of ticks after startup during which the node grants no vote.
func (n *Node) quietTicks() int {
	if promised := n.promised(); promised > 0 {
		return n.config.ticks(promised + n.config.TickInterval/2) // round up
	}
	return 0
}

func (n *Node) quietSettled() bool {
	return n.dirLock == nil || n.dirLock.Cluster().Quiet == n.config.quiet()
}

// settleQuiet stores the vote-withholding duration of the current settings, once the promise made before the restart
// has expired.
func (n *Node) settleQuiet() error {
	if n.quietSettled() || time.Since(n.started) <= 2*n.promised() {
		return nil
	}
	now := n.dirLock.Cluster()
	now.Quiet = n.config.quiet()
	if err := n.dirLock.SetCluster(now); err != nil {
		return failing(PartLog, err)
	}
	return nil
}
