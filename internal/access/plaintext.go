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

// CheckAddresses returns an error that wraps [ErrPlaintext] unless the secret may be sent to every host:port. It is
// the rule for all clients: a secret leaves loopback only over TLS, or if the user has asked for plaintext.
// plainScheme, redis or http, is for the error's advice.
func (c Credentials) CheckAddresses(plainScheme string, addresses ...string) error {
	if c.Secret == "" || c.TLS != nil || c.AllowPlaintext {
		return nil
	}

	for _, address := range addresses {
		// An invalid address is never dialed, and has an error of its own.
		if host, _, err := net.SplitHostPort(address); err == nil && !isThisHost(host) {
			return fmt.Errorf("%w to %s: write the addresses with %[3]ss:// for TLS, or with %[3]s:// to allow plaintext",
				ErrPlaintext, address, plainScheme)
		}
	}
	return nil
}

// isThisHost reports whether a connection to host stays on loopback. It resolves no name, because the next lookup may
// have another result.
func isThisHost(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || strings.EqualFold(host, "localhost") || ip.IsLoopback() || ip.IsUnspecified()
}

// AsksForPlaintext reports whether the user has written one of the addresses with http:// or redis://.
func AsksForPlaintext(given ...string) bool {
	return slices.ContainsFunc(given, func(address string) bool {
		address = strings.ToLower(address)
		return strings.HasPrefix(address, "http://") || strings.HasPrefix(address, "redis://")
	})
}
