package identity

import (
	"crypto/tls"
	"sync/atomic"
)

// Handshakes counts the inbound and outbound TLS handshakes in which this node and a peer accepted each other's
// certificates.
type Handshakes struct {
	Done, Resumed uint64
	// Latest is the TLS version and cipher suite of the latest handshake, or empty if there was none.
	Latest string
}

// handshakes holds the atomic counters behind Handshakes.
type handshakes struct {
	done, resumed atomic.Uint64
	latest        atomic.Pointer[string]
}

// note counts a handshake whose peer was verified.
func (h *handshakes) note(state tls.ConnectionState) {
	h.done.Add(1)
	if state.DidResume {
		h.resumed.Add(1)
	}
	latest := tls.VersionName(state.Version) + ", " + tls.CipherSuiteName(state.CipherSuite)
	h.latest.Store(&latest)
}

// Handshakes returns the counts since the identity was created.
func (id *Identity) Handshakes() Handshakes {
	h := Handshakes{Done: id.handshakeCounts.done.Load(), Resumed: id.handshakeCounts.resumed.Load()}
	if latest := id.handshakeCounts.latest.Load(); latest != nil {
		h.Latest = *latest
	}
	return h
}
