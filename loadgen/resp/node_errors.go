package resp

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/access"
)

// loginBytesMax bounds the reply to AUTH.
const loginBytesMax = 4 << 10

// login sends AUTH as the first request, if a password is set.
//
// A server without passwords replies ERR, which login ignores: the password may come from an environment variable that
// is meant for other servers. If the server does require one, it replies NOAUTH to the next request.
func (o Options) login(sock net.Conn, timeout time.Duration) error {
	if o.Password == "" {
		return nil
	}
	request := appendCommand(nil, "AUTH", 1)
	if o.User != "" {
		request = redcon.AppendBulkString(appendCommand(nil, "AUTH", 2), o.User)
	}
	reply, err := ask(sock, redcon.AppendBulkString(request, o.Password), loginBytesMax, timeout)
	if err == nil && classify(reply) == denied {
		err = ReplyError(reply.Data)
	}
	return err
}

// ask sends a request on an idle connection and returns the reply.
func ask(sock net.Conn, request []byte, bytesMax int, timeout time.Duration) (reply redcon.RESP, err error) {
	if err := sock.SetDeadline(time.Now().Add(timeout)); err != nil {
		return reply, err
	}
	if _, err := sock.Write(request); err != nil {
		return reply, err
	}

	buf := make([]byte, bytesMax)
	end := 0
	for end < len(buf) {
		got, err := sock.Read(buf[end:])
		if err != nil {
			if end == 0 {
				err = errors.Join(errNoAnswer, err)
			}
			return reply, err
		}
		end += got
		if !plausible(buf[:end]) {
			return reply, notProtocol(buf[:end])
		}
		if n, reply := redcon.ReadNextRESP(buf[:end]); n > 0 {
			return reply, sock.SetDeadline(time.Time{})
		}
	}

	return reply, fmt.Errorf("%w: it is longer than %d bytes", ErrProtocol, bytesMax)
}

// plausible reports whether b can be the start of a reply, and is safe to pass to redcon (see nextReply).
func plausible(b []byte) bool {
	if redcon.Type(b[0]) != redcon.Array {
		_, _, ok := nextReply(b)
		return ok
	}
	for line := range bytes.Lines(b) {
		if (line[0] == '$' || line[0] == '*') && len(line) > lengthDigitsMax+3 {
			return false
		}
	}
	return true
}

// notProtocol returns the error for data that is not RESP.
func notProtocol(b []byte) error {
	if len(b) >= 2 && b[0] == 21 && b[1] == 3 { // a TLS 1.x alert
		return fmt.Errorf("%w: the port wants TLS (rediss://)", ErrProtocol)
	}
	return fmt.Errorf("%w: %.40q; another port?", ErrProtocol, b)
}

// unasked returns the error for an unsolicited reply. Servers usually send such a reply to reject a connection.
func unasked(reply redcon.RESP) error {
	if reply.Type == redcon.Error {
		return ReplyError(reply.Data)
	}
	return fmt.Errorf("%w: unsolicited reply", ErrProtocol)
}

// lastErrors returns the last error of each node.
func (t *Target) lastErrors() []error {
	var all []error
	for _, n := range t.known() {
		if err := n.tracked.Err(); err != nil {
			all = append(all, fmt.Errorf("%s: %w", n.addr, err))
		}
	}
	return all
}

// cannotLogIn reports whether err means that the password is missing or wrong, or must not be sent.
func cannotLogIn(err error) bool {
	if errors.Is(err, access.ErrPlaintext) {
		return true
	}

	var said ReplyError
	return errors.As(err, &said) && classify(redcon.RESP{Type: redcon.Error, Data: []byte(said)}) == denied
}
