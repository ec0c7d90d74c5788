package sut

import (
	"context"

	"github.com/raftmark/raftmark/bench/system/nodehost"
)

// Logs returns up to endBytes from each end of every node's log, by node. Call it after Release, which fetches the logs
// of remote nodes. A service has none.
func (c *Cluster) Logs(endBytes int64) map[uint64]string {
	logs := map[uint64]string{}
	read := func(path string) string {
		log, _ := nodehost.ReadLog(context.Background(), nil, path, endBytes) // the node may never have started
		return string(log.Joined())
	}

	switch s := c.system.(type) {
	case *processes:
		for _, node := range s.Cluster.Nodes() {
			logs[uint64(node.ID())] = read(node.LogFile())
		}
	case *productNodes:
		for node, path := range s.LogFiles() {
			logs[node] = s.Hide(read(path))
		}
	}
	return logs
}
