package server

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// leaderReturnDelay is how long a voter with a higher priority must have been caught up before leadership returns.
const leaderReturnDelay = 3 * time.Second

// ignoredPriorities returns the commands that would give the members the priorities in the settings. Settings without
// any priority leave them to the cluster.
func (c *Config) ignoredPriorities(configuration raft.Configuration) (commands []string) {
	stated := false
	for _, p := range c.Peers {
		stated = stated || p.Priority != 0
	}
	if _, member := configuration.Member(c.Node); !stated || !member { // a joining node replays old configurations
		return nil
	}

	for _, m := range configuration.Members {
		if p, listed := c.Peers[m.ID]; listed && p.Priority != m.Priority {
			commands = append(commands, fmt.Sprintf("raftmark ctl members priority %d %d", m.ID, p.Priority))
		}
	}
	return commands
}

// warnIfPrioritiesDiffer logs each ignored priority that is not in warned, and returns all of them.
func (n *Node) warnIfPrioritiesDiffer(configuration raft.Configuration, warned []string) []string {
	commands := n.config.ignoredPriorities(configuration)
	for _, command := range commands {
		if !slices.Contains(warned, command) {
			n.config.Logger.Warn("configured priority ignored: it differs from the one in the cluster",
				"node", uint64(n.config.Node), "fix", command)
		}
	}
	return commands
}
