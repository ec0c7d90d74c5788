// Package failover implements a client that fails over between the nodes of a [product.Cluster]. All products share its
// routing and retry logic, and differ only in how they send a single request.
//
// # Behavior
//
//  1. The client sends operations to the node that acknowledged most recently. If that node fails a request, is down,
//     or does not reply within [SuspectAfter], operations go to all nodes in turn until one acknowledges.
//     Only an acknowledged write attracts writes, because a node without a quorum may still answer reads.
//  2. A request that definitely had no effect is retried until the operation's deadline. While no node is serving,
//     retries are limited to 1,000 per second for writes, and the same for reads.
//  3. Closed connections are redialed every 10 ms.
//  4. A [product.Fatal] error fails all later operations, and [Target.Err] returns it.
//  5. After [Route], the first attempt goes to the leader, to the followers in turn, or to all nodes in turn. Rule 1
//     applies to retries, and while those nodes are unknown, silent or failing. The roles are queried every second, or
//     every 100 ms after a failure. A node is failing after three failed requests in a row.
//  6. Rules 1, 2 and 5 do not apply to a [Pinned] client, which searches for safety violations.
//
// The end of an outage is therefore detected within about 10 ms for every server. A server's own client library may be
// slower, but the benchmark compares servers, not clients.
package failover
