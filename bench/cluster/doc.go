// Package cluster starts raftmark nodes as separate processes and injects faults into them. The nodes run on this host
// over loopback, or wherever a [Network] places them.
//
//	Options ──► Start ──► DIR/node-1/ node.yaml  node.log  data/ ...     one process per node:
//	                      DIR/node-2/ ...                                raftmark node --config node.yaml
//	                      DIR/tls/    certificates, for tls and quic
//	Cluster ──► Leader, Events, AddNode, RemoveNode, Transfer, Control, Close
//	Node    ──► Kill, Stop, Pause, Resume, Restart, TransferLeadership, Status
//
// AddNode starts a node and waits until it is a voter. For individual steps, or to change several members at once, use
// StartJoining, then [control.Client], and Retire for the removed nodes.
//
// Ports are chosen below the ephemeral range, so that they are still free when a node restarts. A reused directory
// keeps its ports. Each node has its own process group, so Ctrl-C reaches only this process, which shuts the nodes down
// gracefully. A node also exits when its standard input closes, so it does not outlive this process.
//
// The caller must Close the cluster. All timestamps come from the host's monotonic clock, which [Cluster.Now] reads.
//
// # Invariants
//
//  1. After Start fails or Close returns, no node is running.
//  2. Data is never deleted. Starting a cluster in an existing directory restarts its initial and added nodes. The
//     directory of a removed node contains the file REMOVED and is not used again.
//  3. A node that exits unexpectedly causes an error that includes the last lines of its log.
package cluster
