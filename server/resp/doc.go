// Package resp is a server for the Redis protocol (RESP2 and RESP3) with pipelining. It passes each request to the
// handler as soon as it is parsed, so many can be in flight, and writes the replies in request order.
//
//	        reader goroutine                                         writer goroutine
//	socket ──► parse ──► Handler ──► Begin(call) ──► queue ──► head complete? ──► render ──► socket
//	                        │                          ▲
//	                        └── starts work ── Complete(n) from any goroutine
//
// A handler that can answer immediately calls [Conn.Reply]. Otherwise it calls [Conn.Begin] with a [Call], starts the
// work, and calls [Call.Complete] when the result is ready:
//
//	func (h *handler) Serve(c *resp.Conn, args [][]byte) {
//		op := &lookup{key: bytes.Clone(args[1])}
//		if c.Begin(&op.call, op, len(op.key)) {
//			go op.run() // ends in op.call.Complete(len(reply))
//		}
//	}
//
// [Conn.Join] combines consecutive reads or writes of a pipeline into one call, a [Batch].
//
// A batch of reads may read shared state while its replies are built. That happens after the earlier replies, so it
// sees their effects. A handler that changes that state calls [Conn.AwaitLate] first, so that earlier reads do not see
// the change. Alternatively, it builds the replies to those reads just before the change takes effect, in memory that
// it has obtained with [Call.Reserve].
//
// # Handler requirements
//
//  1. Serve calls Reply, Begin or Join exactly once before it returns, and does not retain args.
//  2. Complete is called exactly once for each Begin that returned true, and for each Batch.Start. The [Replier] is not
//     modified afterwards.
//  3. After Complete, the Replier may run on the writer goroutine. It blocks only the replies of its own connection.
//
// # Invariants
//
//  1. Each request gets one reply, in request order.
//  2. At InflightRequestsMax, InflightBytesMax or InflightBytesAllMax, the server stops reading from the connection,
//     so TCP applies backpressure to the client. [Conn.BeginRead] reserves only the estimated size of a reply, so a
//     sudden increase in reply size can briefly exceed the limit.
//  3. A call that is incomplete RequestTimeout after its connection admitted it gets the reply of its [Expirer], or
//     Options.TimeoutReply. A later completion is dropped. A call that is still waiting at InflightBytesAllMax by then
//     is rejected without being started.
//  4. Nothing is allocated for a request before its announced length is checked. An oversized request is discarded
//     and answered with an error. One above RequestBytesSkipMax closes the connection.
//  5. Unread replies count against UnreadBytesMax and UnreadBytesAllMax instead, so a client may write its whole
//     pipeline before it reads. A slow reader is disconnected only at these limits. Every started call is answered
//     before the final error.
//  6. A large reply of a [BoundedReplier] counts against these two limits before it is built.
//  7. The server also stops reading from a connection whose next call waits for the [Window].
//
// Replies are encoded by the redcon library. Its parser (v1.6.4) is not used, because it panics on a bulk length near
// 2^63 and buffers without a limit.
//
// There is no support for publish/subscribe or blocking commands.
package resp
