package access

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"strings"
	"testing"
)

func TestSuggestCertificateFix(t *testing.T) {
	for want, cause := range map[string]error{
		"--cacert": x509.UnknownAuthorityError{},
		"--host":   x509.HostnameError{Certificate: new(x509.Certificate), Host: "db"},
		"clock":    x509.CertificateInvalidError{Reason: x509.Expired},
	} {
		failed := &tls.CertificateVerificationError{Err: cause}
		if got := SuggestCertificateFix(failed); !errors.Is(got, failed) || !strings.Contains(got.Error(), want) {
			t.Errorf("got %q, want the cause and %q", got, want)
		}
	}

	if got := SuggestCertificateFix(io.EOF); got.Error() != io.EOF.Error() {
		t.Errorf("got %q, want the error unchanged", got)
	}
}
