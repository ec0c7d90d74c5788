// Package adminhttp is the client for all requests to a node's admin port.
//
// A request fails with a [StatusError] if the node rejects it, and with a [TransportError] if no complete response
// arrives. Errors omit the address and the path, which the caller adds.
package adminhttp
