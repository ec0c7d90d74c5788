package localweb

import (
	"bufio"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
)

// HostName returns the canonical name in host or host:port. Callers ignore the port of a Host header, because an SSH
// tunnel may use a different local port.
func HostName(address string) string {
	return strings.ToLower(strings.TrimSuffix((&url.URL{Host: address}).Hostname(), "."))
}

// SameOrigin reports whether a request has no Origin header, or comes from a page of the server that it addresses.
func SameOrigin(r *http.Request) bool {
	scheme := "http://"
	if r.TLS != nil {
		scheme = "https://"
	}

	origin := r.Header.Get("Origin")
	return origin == "" || origin == scheme+r.Host
}

// IsOwnName reports whether DNS rebinding cannot have produced a result of [HostName]: it is an IP address, localhost,
// this host's name, or an alias in /etc/hosts. It never queries DNS, whose answer is what rebinding forges.
func IsOwnName(name string) bool {
	_, err := netip.ParseAddr(name)
	if err == nil || name == "" || name == "localhost" || strings.HasSuffix(name, ".localhost") {
		return true
	}

	own, _ := os.Hostname() // empty after an error
	short, _, _ := strings.Cut(own, ".")
	if name == HostName(own) || name == HostName(short) {
		return true
	}

	hosts, err := os.Open("/etc/hosts")
	if err != nil {
		return false
	}
	defer func() { _ = hosts.Close() }()
	return listsName(hosts, name)
}

// listsName reports whether a hosts file has an entry for name.
func listsName(hosts io.Reader, name string) bool {
	lines := bufio.NewScanner(hosts)
	for lines.Scan() {
		entry, _, _ := strings.Cut(lines.Text(), "#")
		if slices.ContainsFunc(strings.Fields(entry), func(alias string) bool { return HostName(alias) == name }) {
			return true
		}
	}
	return false
}
