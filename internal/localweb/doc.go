// Package localweb serves a page to a browser on the same host.
//
// The server listens on 127.0.0.1 only. It refuses a request whose Host is not a loopback name, which stops DNS
// rebinding, and a request from another origin. Routes added with [Server.Private] also need the server's random token,
// which prevents access by other users of the host. The token is in the fragment of [Server.PrivateURL], so browsers
// send it only when the page's script adds it to a request.
//
// The content security policy forbids the page to load anything from another origin.
//
// Other HTTP servers on loopback, such as a node's admin port, use [IsOwnName] and [SameOrigin].
package localweb
