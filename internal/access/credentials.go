package access

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/internal/textfile"
)

// Credentials are what a client needs for one port. The zero value suits a plaintext port without a secret.
type Credentials struct {
	TLS    *tls.Config // nil selects plaintext
	Secret string      // the password or the bearer token
	// AllowPlaintext lets the secret leave loopback without TLS.
	AllowPlaintext bool
}

// ClientTLS returns a configuration that trusts the CAs in a PEM file, or the system's CAs if caFile is empty.
func ClientTLS(caFile string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, DynamicRecordSizingDisabled: true}
	if caFile == "" {
		return config, nil
	}

	text, err := textfile.Read(caFile)
	if err != nil {
		return nil, fmt.Errorf("read the CA certificate: %w", err)
	}

	config.RootCAs = x509.NewCertPool()
	if !config.RootCAs.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("read the CA certificate: %s contains no PEM certificate", caFile)
	}
	return config, nil
}

// SuggestCertificateFix adds the fix to an error about a server's certificate. It returns other errors unchanged.
func SuggestCertificateFix(err error) error {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case !errors.As(err, new(*tls.CertificateVerificationError)):
		return err
	case errors.As(err, new(x509.HostnameError)):
		return fmt.Errorf("%w: connect to a name in the certificate, or see raftmark certs renew --host", err)
	case isInvalid && invalid.Reason == x509.Expired:
		return fmt.Errorf("%w: check this host's clock, or renew the certificate", err)
	default:
		return fmt.Errorf("%w: name the server's CA certificate with --cacert", err)
	}
}

// ParseAddresses removes the URL schemes from addresses, and returns their TLS configuration, or nil for plaintext.
// plainScheme is redis or http, and the same scheme with an "s" selects TLS. Addresses without a scheme follow the
// others. If no address has a scheme, a caFile selects TLS.
func ParseAddresses(given []string, plainScheme, caFile string) (addresses []string, config *tls.Config, err error) {
	tlsScheme := plainScheme + "s"
	chosen := ""
	for i, address := range given {
		if strings.Contains(address, "@") {
			return nil, nil, fmt.Errorf("address %d contains credentials: want them in a file or the environment", i+1)
		}

		scheme, rest, isURL := strings.Cut(address, "://")
		if !isURL {
			addresses = append(addresses, address)
			continue
		}

		scheme = strings.ToLower(scheme)
		rest = strings.TrimSuffix(rest, "/")
		switch {
		case scheme != plainScheme && scheme != tlsScheme:
			return nil, nil, fmt.Errorf("scheme %.20q: want %s, %s or none", scheme, plainScheme, tlsScheme)
		case chosen != "" && scheme != chosen:
			return nil, nil, fmt.Errorf("both %s:// and %s://: want one scheme for all addresses", chosen, scheme)
		case rest == "" || strings.ContainsAny(rest, "/?#"):
			return nil, nil, fmt.Errorf("address %d: want %s://host:port, without a path or a query", i+1, scheme)
		}
		chosen = scheme
		addresses = append(addresses, rest)
	}

	if chosen == tlsScheme || (chosen == "" && caFile != "") {
		config, err = ClientTLS(caFile)
	}
	return addresses, config, err
}
