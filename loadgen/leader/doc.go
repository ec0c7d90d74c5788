// Package leader sends a load to the node that serves it, and follows that node through failovers. It knows no
// protocol: a [Driver] sends one request to one node, and reports the result. All systems share this package, so a
// difference between their outages does not come from the client.
//
//	Submit ──► leader known? ──yes──► Driver.Send ──► Served, Failed, Unanswered ──► done
//	              │ no                     │ Redirected, Refused, Deferred, Unsent
//	              ▼                        │
//	           waiting ◄── not applied ────┘
//	              │ the first node that serves a probe is the leader
//	              └──► Driver.Send
//
// # Suspicion
//
// The tracker watches the first request that a node gets after it has served one. It suspects the node if it serves
// none until that request is overdue by [SuspectAfter]. A request is due after as long as the previous one took, so a
// long link is no reason for suspicion. Reads and writes are watched separately, because a node without a quorum may
// still serve reads.
//
// Suspicion only starts a search. The load stays with the suspected leader until another node has served a probe. The
// search pauses while there is no load.
//
// # Search
//
// While the leader is unknown or suspected, the tracker probes all other nodes every 2 ms. A node that has not answered
// gets a further probe every 10 ms, because it may have forwarded the earlier ones to the former leader. The load
// resumes one probe after a node serves again. A probe is a write if the load has writes, and otherwise a read.
//
// # Invariants
//
//  1. The done callback is called exactly once per operation.
//  2. A write is resent only if every earlier attempt was definitely not applied. A read is retried until its deadline.
//  3. Only probes search for the leader, so no operation is lost at a node that may not serve.
//  4. Options.WaitingMax and 256 MiB of keys and values limit the waiting operations. Further ones fail with
//     [ErrOverload].
package leader
