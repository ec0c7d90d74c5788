package identity

import (
	"errors"
	"fmt"
)

// ErrIdentity matches every *Error with errors.Is.
var ErrIdentity = errors.New("certificate does not identify the peer")

// Reason is the reason why a certificate is refused. Refusals are counted by reason.
type Reason string

// The reasons, in the order in which they are checked.
const (
	// ReasonNone: there is no certificate.
	ReasonNone Reason = "no_certificate"
	// ReasonMalformed: the certificate does not identify its holder.
	ReasonMalformed Reason = "malformed"
	// ReasonCluster: the certificate belongs to another cluster.
	ReasonCluster Reason = "cluster"
	// ReasonRole: the certificate is not a node certificate, or does not allow both client and server authentication.
	ReasonRole Reason = "role"
	// ReasonExpired: the certificate has expired or is not valid yet.
	ReasonExpired Reason = "expired"
	// ReasonSelfSigned: the certificate is signed with its own key.
	ReasonSelfSigned Reason = "self_signed"
	// ReasonAuthority: the certificate is not signed by a trusted CA.
	ReasonAuthority Reason = "authority"
	// ReasonRevoked: the certificate or its CA is revoked.
	ReasonRevoked Reason = "revoked"
	// ReasonNode: the certificate does not belong to the node that was dialed.
	ReasonNode Reason = "node"
)

// Error reports why a certificate is refused.
type Error struct {
	Reason Reason
	// Detail describes what was found and what was expected.
	Detail string
}

// Error implements error.
func (e *Error) Error() string { return fmt.Sprintf("%v: %s: %s", ErrIdentity, e.Reason, e.Detail) }

// Is matches ErrIdentity.
func (e *Error) Is(target error) bool { return target == ErrIdentity }

func refuse(reason Reason, format string, args ...any) error {
	return &Error{Reason: reason, Detail: fmt.Sprintf(format, args...)}
}

// reasonOf returns the Reason of the *Error in err's chain, or "" if there is none.
func reasonOf(err error) Reason {
	if refused, ok := errors.AsType[*Error](err); ok {
		return refused.Reason
	}
	return ""
}
