package bench

import (
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/internal/scenario"
)

// ClusterOptions returns the [cluster.Start] options for a valid scenario. Each node runs executable as a local process
// and stores its files under dir.
func ClusterOptions(s Scenario, dir, executable string) cluster.Options {
	return scenario.ClusterOptions(s, dir, executable)
}
