// Package failover is the client for the servers of package product. It is the same for all servers, except for
// how a single request is sent.
//
//	operation ──► the node that acknowledged last ──┬─ acknowledged
//	                 │ refused, down or silent      ├─ unknown: a write that may have been applied is never resent
//	                 └──► the other nodes, in turn ─┘
//
// # Behavior
//
//  1. The client stays with the node that acknowledged last. If that node fails a request, is down, or does not reply
//     within [SuspectAfter], operations go to all nodes in turn until one acknowledges.
//  2. A request that definitely had no effect is retried until the operation's deadline. While no node serves, all
//     waiting operations together send 1,000 requests per second.
//  3. Closed connections are redialed every 10 ms.
//  4. A [product.Fatal] error fails all later operations, and [Target.Err] returns it.
//
// The end of an outage is therefore detected within about 10 ms for every server. A server's own client library may be
// slower: the league compares servers, not clients.
package failover
