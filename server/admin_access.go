package server

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/localweb"
)

// The values of [AdminError.Code] for a request that may not use its route.
const (
	codeUnauthorized = "unauthorized"
	codeForbidden    = "forbidden"
)

// isOpenPath reports whether a path serves health probes or Prometheus. Every other path is protected.
func isOpenPath(path string) bool {
	return path == "/healthz" || path == "/readyz" || path == "/metrics"
}

// guardAdmin passes only permitted requests to next. With a token, Host and Origin need no check, because a web page
// does not know the token.
func (n *Node) guardAdmin(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case isOpenPath(r.URL.Path):
			limitAnonymous(w, r)
		case n.adminToken == nil:
			if err := n.checkHostAndOrigin(r); err != nil {
				deny(w, r, http.StatusForbidden, AdminError{Code: codeForbidden, Err: err.Error()})
				return
			}
		case !n.adminToken.AcceptsBearer(r):
			w.Header().Set("WWW-Authenticate", `Bearer realm="raftmark"`)
			deny(w, r, http.StatusUnauthorized, AdminError{
				Code: codeUnauthorized,
				Err:  "wrong or missing bearer token: use --admin-token-file, or set RAFTMARK_ADMIN_TOKEN",
			})
			return
		}

		next.ServeHTTP(w, r)
	})
}

// limitAnonymous bounds how long a request without a token may take to send its body, which net/http discards, and to
// read the response.
func limitAnonymous(w http.ResponseWriter, r *http.Request) {
	connection := http.NewResponseController(w) // its methods fail only if the connection is closed
	_ = connection.SetWriteDeadline(time.Now().Add(adminIdleTimeout))
	if r.ContentLength != 0 {
		_ = connection.SetReadDeadline(time.Now().Add(adminHeaderTimeout))
	}
}

// deny responds with an error, and closes the connection. Unlike [Node.refuse], it does not name the leader.
func deny(w http.ResponseWriter, r *http.Request, status int, reason AdminError) {
	limitAnonymous(w, r)
	w.Header().Set("Connection", "close")
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(reason) // fails only if the client has disconnected
}

// checkHostAndOrigin refuses requests from the pages of other web sites, also after DNS rebinding.
func (n *Node) checkHostAndOrigin(r *http.Request) error {
	const remedy = "if it belongs to your proxy, add its name to admin_hosts"

	origin := r.Header.Get("Origin")
	if !localweb.SameOrigin(r) {
		page, err := url.Parse(origin)
		if err != nil || !hasHostName(n.config.AdminHosts, localweb.HostName(page.Host)) {
			return fmt.Errorf("Origin %.100q is another site: %s", origin, remedy)
		}
	}

	// Over TLS, the client has verified the name. On the network, the node cannot know all its DNS names, so it checks
	// only requests with an Origin, which browsers add to every POST and DELETE.
	local, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	onLoopback := isTCP && local.IP.IsLoopback()
	if r.TLS != nil || (!onLoopback && origin == "") {
		return nil
	}

	name := localweb.HostName(r.Host)
	if !hasHostName(n.configuredAddresses(), name) && !localweb.IsOwnName(name) {
		return fmt.Errorf("Host %.100q is not a name of this node: %s", r.Host, remedy)
	}
	return nil
}

// configuredAddresses returns the names and addresses in the settings and the membership.
func (n *Node) configuredAddresses() []string {
	all := append([]string{n.config.AdminListen}, n.config.AdminHosts...)
	for _, p := range n.config.Peers {
		all = append(all, p.Peer, p.Client, p.Admin)
	}
	for _, p := range n.members.Load().peers {
		all = append(all, p.Peer, p.Client, p.Admin)
	}
	return all
}

func hasHostName(addresses []string, name string) bool {
	return slices.ContainsFunc(addresses, func(address string) bool { return localweb.HostName(address) == name })
}
