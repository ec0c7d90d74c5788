package quic

import "github.com/raftmark/raftmark/raft"

// Remedy returns the advice that the warning about the congestion window to a connected peer would give.
func (t *Transport) Remedy(peer raft.NodeID) string { return t.remedy(t.remotes()[peer]) }

// SimulateCrash closes the UDP socket without notifying the peers, as a crash of the process would.
func (t *Transport) SimulateCrash() error { return t.socket.Close() }
