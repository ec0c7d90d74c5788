// Package operational runs operational scenarios (courses): fixed sequences of steps under a constant load.
//
//	members             steady ──► add 4, 5 ──► caught up ──► promote ──► add 6 ──► caught up
//	                           ──► promote 6, remove 1, 2, 3 ──► stop 1, 2, 3 ──► control
//	snapshot-catch-up   steady ──► kill a follower ──► backlog ──► control ──► start it ──► caught up ──► control
//
// Each step is measured until the next one starts: its duration, the longest outage, the time without a leader, and the
// response times. A control segment is a period without steps, and must meet the validity conditions of a steady phase.
// A node has caught up once it has applied the entries that were committed when the wait began.
//
// The backlog is a bulk load that a separate closed loop writes to its own keys. Its writes are verified like all
// others. The benchmark gives clients the addresses of added nodes immediately, because a removed leader replies
// CLUSTERDOWN instead of redirecting them.
package operational
