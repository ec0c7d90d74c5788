package access

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
)

// ErrPlaintext means that a client has refused to send its secret.
var ErrPlaintext = errors.New("the password or token would cross the network in plaintext")

// Check returns an error that wraps [ErrPlaintext] unless the secret may be sent to every host:port. It is the rule
// for all clients: a user's secret leaves loopback only over TLS, or if the user has asked for plaintext. The error
// ends with fix, which says how to do either.
func (c Credentials) Check(fix string, addresses ...string) error {
	if c.Secret == "" || c.TLS != nil || c.AllowPlaintext {
		return nil
	}

	for _, address := range addresses {
		// An invalid address is never dialed, and has an error of its own.
		if host, _, err := net.SplitHostPort(address); err == nil && !isThisHost(host) {
			return fmt.Errorf("%w to %s: %s", ErrPlaintext, address, fix)
		}
	}
	return nil
}

// CheckAddresses is [Credentials.Check] for addresses that the user writes. plainScheme is redis or http.
func (c Credentials) CheckAddresses(plainScheme string, addresses ...string) error {
	fix := "write every address with " + plainScheme + "s:// for TLS, or with " + plainScheme + ":// to allow plaintext"
	return c.Check(fix, addresses...)
}

// isThisHost reports whether a connection to host stays on loopback. It resolves no name, because the next lookup may
// have another result.
func isThisHost(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || strings.EqualFold(host, "localhost") || ip.IsLoopback() || ip.IsUnspecified()
}

// AsksForPlaintext reports whether the addresses that the user has written allow plaintext, also to the addresses that
// a client learns from them. Each address outside loopback needs http:// or redis:// for that. If all are on loopback,
// as with a tunnel, all need the scheme.
func AsksForPlaintext(given ...string) bool {
	written := slices.DeleteFunc(slices.Clone(given), func(address string) bool { return address == "" })
	deciding := slices.DeleteFunc(slices.Clone(written), isOnThisHost)
	if len(deciding) == 0 {
		deciding = written
	}

	return len(deciding) > 0 && !slices.ContainsFunc(deciding, func(address string) bool {
		address = strings.ToLower(address)
		return !strings.HasPrefix(address, "http://") && !strings.HasPrefix(address, "redis://")
	})
}

// isOnThisHost is like isThisHost, for [SCHEME://]HOST:PORT.
func isOnThisHost(address string) bool {
	if _, rest, isURL := strings.Cut(address, "://"); isURL {
		address = rest
	}
	host, _, err := net.SplitHostPort(address)
	return err == nil && isThisHost(host)
}
