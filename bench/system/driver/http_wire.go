package driver

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// httpWire is the socket of an HTTP connection. It observes the bytes of the current request and its reply. Its Write
// never waits, so a request can be written on the generator's thread even over TLS.
type httpWire struct {
	*socket
	reply  replySize
	readAt time.Time // of the latest Read; used only by the reader

	sending sync.Mutex // held while a request is being passed to Write, and acquired before mu

	mu      sync.Mutex
	backlog []byte // what the socket has not accepted yet; at most one request
	sent    bool   // the socket has accepted a byte of the current request
	passed  bool   // Write has taken the whole request
	err     error  // ends all writes
}

func newHTTPWire(sock *socket) *httpWire {
	return &httpWire{socket: sock, reply: replySize{usage: sock.usage}}
}

func (w *httpWire) Read(b []byte) (int, error) {
	n, err := w.socket.Read(b)
	w.readAt = time.Now()
	if tooLarge := w.reply.add(n); tooLarge != nil {
		return 0, tooLarge
	}

	if err != nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.err != nil { // if a write has met a reset, a read sees only an orderly end
			err = w.err
		}
	}
	return n, err
}

// expect begins a request.
func (w *httpWire) expect() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sent = false
	w.passed = false
}

// send writes the request to stream, which is w or TLS over it.
func (w *httpWire) send(stream io.Writer, request []byte) error {
	w.sending.Lock()
	defer w.sending.Unlock()

	_, err := stream.Write(request)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.passed = true
	return err
}

// sentAny reports whether the socket has accepted a byte of the request.
func (w *httpWire) sentAny() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sent
}

// sentAll reports whether the socket has accepted the whole request. A reply can arrive before send has returned.
func (w *httpWire) sentAll() bool {
	w.sending.Lock()
	defer w.sending.Unlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.passed && len(w.backlog) == 0 && w.err == nil
}

// Write leaves the bytes that the socket does not accept at once to a goroutine. Errors are reported by Read, because
// a server may have sent its reply before it closed the connection.
func (w *httpWire) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	rest := b
	if len(w.backlog) == 0 {
		_ = w.raw.Control(func(fd uintptr) { rest = w.offer(fd, b) }) // fails only if the socket is closed
		if len(rest) > 0 {
			go w.drain()
		}
	}
	w.backlog = append(w.backlog, rest...)
	return len(b), nil
}

// drain writes the backlog, and returns early if the socket is closed.
func (w *httpWire) drain() {
	_ = w.raw.Write(func(fd uintptr) (done bool) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.backlog = w.offer(fd, w.backlog)
		return len(w.backlog) == 0
	})
}

// offer writes until the socket is full, and returns the rest. After an error, nothing remains. The caller holds w.mu.
func (w *httpWire) offer(fd uintptr, data []byte) (rest []byte) {
	for len(data) > 0 && w.err == nil {
		n, err := syscall.Write(int(fd), data)
		switch {
		case err == nil:
			w.sent = true
			data = data[n:]
		case errors.Is(err, syscall.EAGAIN):
			return data
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.EPIPE), errors.Is(err, syscall.ECONNRESET): // the reader meets the end too
			w.err = os.NewSyscallError("write", err)
		default:
			w.err = os.NewSyscallError("write", err)
			_ = w.SetReadDeadline(time.Unix(0, 1)) // wakes the reader
		}
	}
	return nil
}

// discard closes the socket, and reports whether any byte of the current request was sent.
func (w *httpWire) discard() (sent bool) {
	w.mu.Lock()
	w.err = net.ErrClosed // nothing is sent after the check
	sent = w.sent
	w.mu.Unlock()

	_ = w.Close() // a close error does not affect the request's outcome
	return sent
}
