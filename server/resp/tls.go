package resp

import (
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/raftmark/raftmark/transport/handshake"
)

// recordBytesMax bounds the buffered TLS records. Only a client that floods the server with key updates reaches it.
const recordBytesMax = 2 * writeBatchBytes

// alertProtocolVersion is a TLS record with the fatal alert protocol_version.
const alertProtocolVersion = "\x15\x03\x03\x00\x02\x02\x46"

var errRecordsUnsent = errors.New("too many TLS records are unsent")

// tlsConn is a TLS connection whose Write can continue after a deadline, as the buffering of unread replies requires.
// A deadline breaks a [tls.Conn] permanently, so tlsConn lets it encrypt into memory, and writes to the socket itself.
//
// After a deadline, the caller must continue with the bytes that Write has not reported as written. Only one goroutine
// may write at a time. Close closes the socket without an alert, so it never blocks.
type tlsConn struct {
	net.Conn                 // the socket
	limited  *handshake.Conn // the same socket
	session  *tls.Conn
	records  *recordBuffer

	batch     []byte // the records that are being written
	sent      int    // the socket has accepted batch[:sent]
	encrypted int    // plaintext bytes in batch that Write has not reported yet
}

func newTLSConn(socket *handshake.Conn, config *tls.Config) *tlsConn {
	records := &recordBuffer{Conn: socket}
	return &tlsConn{Conn: socket, limited: socket, session: tls.Server(records, config), records: records}
}

// handshake must succeed before the first Read or Write. A plaintext client gets an alert, from which it can tell that
// the port uses TLS. It would mistake a RESP error for the reply to its command.
func (c *tlsConn) handshake() error {
	err := c.session.Handshake()
	c.limited.Done()
	if header, ok := errors.AsType[tls.RecordHeaderError](err); ok && header.Conn != nil {
		_, _ = c.Conn.Write([]byte(alertProtocolVersion)) // best effort
	}

	c.records.startBuffering()
	return err
}

func (c *tlsConn) Read(b []byte) (int, error) { return c.session.Read(b) }

func (c *tlsConn) Write(b []byte) (written int, err error) {
	for written < len(b) {
		rest := b[written:]
		if c.encrypted == 0 {
			c.encrypted, err = c.session.Write(rest[:min(len(rest), writeBatchBytes)])
			if err != nil {
				return written, err
			}
		}
		if err := c.flush(); err != nil {
			return written, err
		}

		n := min(c.encrypted, len(rest))
		c.encrypted -= n
		written += n
	}
	return written, nil
}

// flush writes all buffered records to the socket.
func (c *tlsConn) flush() error {
	for {
		if c.sent == len(c.batch) {
			c.batch = c.records.exchange(c.batch[:0])
			c.sent = 0
		}
		if len(c.batch) == 0 {
			return nil
		}

		n, err := c.Conn.Write(c.batch[c.sent:])
		c.sent += n
		if err != nil {
			return err
		}
	}
}

// CloseWrite sends the close_notify alert.
func (c *tlsConn) CloseWrite() error {
	if err := c.session.CloseWrite(); err != nil {
		return err
	}
	_ = c.SetWriteDeadline(time.Now().Add(lingerMax)) // if this fails, flush fails too
	return c.flush()
}

// recordBuffer is the connection below a [tls.Conn]. After the handshake, it collects the outgoing records.
type recordBuffer struct {
	net.Conn

	mu        sync.Mutex // a Read of the tls.Conn can write too
	buffering bool
	records   []byte
}

func (r *recordBuffer) startBuffering() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.buffering = true
}

func (r *recordBuffer) Write(b []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if !r.buffering {
		return r.Conn.Write(b)
	}
	if len(r.records)+len(b) > recordBytesMax {
		return 0, errRecordsUnsent
	}

	r.records = append(r.records, b...)
	return len(b), nil
}

// exchange returns the collected records, and collects further ones in the empty slice.
func (r *recordBuffer) exchange(empty []byte) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()

	records := r.records
	r.records = empty
	return records
}
