package adminhttp

import (
	"crypto/tls"
	"errors"
	"net/http"
	"strings"

	"github.com/raftmark/raftmark/internal/access"
)

// Refusal returns one word if the client and the port did not accept each other, and "" otherwise.
// Repeating such a request does not help.
//
//	unauthorized  the token is wrong or missing
//	forbidden     the Host or the Origin is unknown
//	untrusted     the client does not accept the port's certificate
//	plaintext     the client wants TLS and the port has none, or the token needs TLS to leave loopback
//	rejected      the port cannot parse the request, as when it wants TLS and the client has none
func Refusal(err error) string {
	status, hasStatus := errors.AsType[*StatusError](err)
	switch {
	case hasStatus && (status.Code == http.StatusUnauthorized || status.Code == http.StatusForbidden):
		return strings.ToLower(http.StatusText(status.Code))
	case hasStatus && status.Code == http.StatusBadRequest && status.Reason == "":
		return "rejected"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "untrusted"
	case errors.Is(err, http.ErrSchemeMismatch), errors.Is(err, access.ErrPlaintext):
		return "plaintext"
	default:
		return ""
	}
}
