// Package driver sends the requests that a system file (see package systemfile) defines: over HTTP, gRPC or RESP (the
// Redis protocol), to a client process that speaks JSON lines, or by running a command.
//
//	client := driver.NewHTTP(driver.Options{Address: "127.0.0.1:2379", Usage: new(driver.Usage)})
//	err := client.With(ctx, nil, func(s driver.Sender) error {
//		reply, err := s.Send(ctx, driver.Request{Method: "GET", Path: "/health"})
//		...
//	})
//
// The HTTP and RESP clients are a [Starter]: the generator's thread writes a request, and the connection's reader
// completes the operation. Each further goroutine handoff could wake a thread, which would count as latency.
//
// # Invariants
//
//  1. A request is executed at most once. No driver follows a redirect or uses a proxy. Only the gRPC driver retries:
//     once, if HTTP/2 guarantees that the server has not processed the call.
//  2. An error is [product.Refused] only with that guarantee, or if no byte of the request was sent. The caller
//     interprets replies.
//  3. Replies are bounded singly and in sum, and so are queues and connections. A request that would exceed a limit
//     waits or fails. If the limit is a resource of this host, the error wraps its errno, such as EMFILE.
//     The sum omits gRPC replies, which grpc-go buffers.
//  4. Only a TCP connection attempt has a fixed timeout, after which the caller may retry.
//
// The RESP client is separate from loadgen/resp, which sends a fixed set of commands with less CPU time.
package driver
