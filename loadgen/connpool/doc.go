// Package connpool chooses the connection for each request of a protocol that replies in order, such as RESP. On a
// shared connection, a slow reply delays all later ones (head-of-line blocking), and a benchmark would report that
// wait as the server's latency.
//
// The rules, in order of priority:
//
//  1. Reads and writes use different connections, because a write usually waits for a disk and a read does not.
//  2. A request takes an idle connection. A pool that may grow asks for new connections before it needs them, so that
//     requests rarely wait for a handshake.
//  3. Closed loops, and open loops above [SpreadRateMax], use only the pool's first connections, unless pipelining is
//     off. With a system call per request and reply, they would mostly measure the kernel's network stack.
//  4. Without an idle connection, a request joins a short pipeline.
//
// A [Pool] only keeps count. The caller opens the connections, and serializes its calls.
// A [Batch] decides when connections write their requests.
package connpool
