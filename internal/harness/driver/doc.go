// Package driver sends the requests that a system file (see package systemfile) defines: over HTTP, over RESP (the
// Redis protocol), to a client process that speaks JSON lines, or by running a command.
//
//	client := driver.NewHTTP(driver.Options{Address: "127.0.0.1:2379"})
//	err := client.With(ctx, func(s driver.Sender) error {
//		reply, err := s.Send(ctx, driver.Request{Method: "GET", Path: "/health"})
//		...
//	})
//
// # Invariants
//
//  1. A request is sent at most once. No driver retries, follows a redirect or uses a proxy.
//  2. An error is [product.Refused] only if no byte of the request was sent. The caller interprets replies.
//  3. Replies, queues and connections are bounded. A request that would exceed a limit waits or is refused.
//
// The RESP client is separate from loadgen/resp, which sends a fixed set of commands and finds the leader by itself.
package driver
