// Package product defines how the benchmark operates a third-party server (a product): how to start its nodes, how to
// write and read a key, and how to find the leader.
//
//	Product ──New(Place)──► Cluster ──Commands──► the processes of a node, which the testbed starts and kills
//	                                ──Form──────► forms the cluster, once all nodes run
//	                                ──State─────► whether a node is the leader or a follower
//	                                ──Dial──────► Conn ──Do──► one write or read
//
// Package systemfile implements the interface for any system file.
//
// # Obligations of a product
//
//  1. Writes use the strongest durability that the server documents.
//  2. A read returns the value of the last acknowledged write, so it is served by or through the leader.
//  3. An attempt that may have been applied is never reported as [Refused], and the client library never retries it.
//  4. A node keeps all files in its directory, and listens only on its own address and ports.
//  5. The default settings are those that the server's documentation gives for a cluster that must not lose writes.
package product
