package quic

import (
	"errors"
	"hash/maphash"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// quoteBytes is the length of the datagram prefix that an ICMP message must quote. It includes ciphertext, which an
	// off-path sender cannot guess (RFC 8085 §5.2).
	quoteBytes = 32
	// sentSlots is the size of the table of sent datagrams. A later datagram may overwrite the slot of an earlier one.
	sentSlots = 4096
	// sendAttempts limits how often a send is tried if it fails with an error that an ICMP message can cause.
	sendAttempts = 4
)

// icmp is the lowest layer of a socket that receives ICMP errors (IP_RECVERR).
//
// The kernel reports such an error to the next read or send on the socket, whichever peer that call is for. quic-go
// would close the transport after the failed read, and a connection after the failed send. ICMP is unauthenticated, so
// this layer absorbs both.
type icmp struct {
	conn *net.UDPConn
	// closedPort is called for a port unreachable message that quotes a recent datagram. It must not block.
	closedPort func(netip.AddrPort)

	seed maphash.Seed
	sent [sentSlots]atomic.Uint64 // fingerprints of recent datagrams
}

// receiveICMP enables the icmp layer. It must be called before the first read or send.
func (s *socket) receiveICMP(closedPort func(netip.AddrPort)) error {
	if err := enableErrorQueue(s.UDPConn); err != nil {
		return err
	}
	s.icmp = &icmp{conn: s.UDPConn, closedPort: closedPort, seed: maphash.MakeSeed()}
	return nil
}

// fingerprint identifies a datagram by its destination and prefix, and returns its slot in the table.
func (c *icmp) fingerprint(to netip.AddrPort, datagram []byte) (uint64, *atomic.Uint64) {
	key := struct {
		address [16]byte
		port    uint16
		prefix  [quoteBytes]byte
	}{address: to.Addr().As16(), port: to.Port()}
	copy(key.prefix[:], datagram)
	sum := maphash.Comparable(c.seed, key)
	return sum, &c.sent[sum%sentSlots]
}

// write sends b, which holds one datagram if size is 0, and otherwise datagrams of that size.
func (c *icmp) write(b, oob []byte, size int, to *net.UDPAddr) (n, oobn int, err error) {
	if size == 0 {
		size = len(b)
	}

	for begin := 0; begin < len(b); begin += size {
		if isHandshake(b[begin:]) { // guessable: it can echo connection IDs that an unauthenticated sender chose
			continue
		}
		sum, slot := c.fingerprint(to.AddrPort(), b[begin:min(begin+size, len(b))])
		slot.Store(sum)
	}

	for range sendAttempts {
		n, oobn, err = writeTo(c.conn, b, oob, to)
		if errors.Is(err, syscall.ENOBUFS) { // the device's queue is full; the kernel hides this without IP_RECVERR
			break
		}
		if err == nil || !causedByICMP(err) {
			return n, oobn, err
		}
		c.drain()
	}

	return len(b), len(oob), nil // packet loss
}

// absorb reports whether to retry a read that failed with err, which is not a timeout.
func (c *icmp) absorb(err error) bool {
	if errors.Is(err, net.ErrClosed) {
		return false
	}
	c.drain()
	if _, kernel := errors.AsType[syscall.Errno](err); kernel {
		return causedByICMP(err)
	}
	// If an error is queued while the send buffer is full, Go's poller fails all reads until the socket's next event.
	time.Sleep(time.Millisecond)
	return true
}

// drain empties the error queue, which would otherwise fill the receive buffer.
func (c *icmp) drain() {
	readErrorQueue(c.conn, func(to netip.AddrPort, quoted []byte) {
		if sum, slot := c.fingerprint(to, quoted); slot.CompareAndSwap(sum, 0) { // a replayed message does not count
			c.closedPort(to)
		}
	})
}
