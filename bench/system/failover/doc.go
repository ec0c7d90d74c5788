// Package failover connects the nodes of a [product.Cluster] to package leader, which chooses the node for each
// operation and decides on retries. Products differ only in how they send a single request.
//
// # Behavior
//
//  1. Reads and writes each have a tracker, because a node without a quorum may still serve reads. Reads return to the
//     node that serves the writes, because other nodes may have stale values.
//  2. Closed connections are redialed every 10 ms.
//  3. A [product.Fatal] error fails all later operations, and [Target.Err] returns it.
//  4. After [Route], the load goes to the node that reports that it leads, once that node has served a probe. With the
//     routings follower and all, the first attempts go to those nodes in turn, apart from suspected ones. The roles are
//     queried every second, or every 100 ms after a failure.
//  5. A [Pinned] client, which searches for safety violations, uses no tracker.
//
// A request stays with its node until it times out, so a read at a paused leader is not repeated at the successor.
package failover
