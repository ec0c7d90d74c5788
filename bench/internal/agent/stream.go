package agent

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"
)

// protocol is the version of the agent protocol. It increases with each incompatible change.
const protocol = 5

// handshakeLine starts the first line that an agent writes. Output of a login shell may precede it.
const handshakeLine = "raftmark agent"

const (
	// lineMax is the maximum length of a JSON message, in bytes.
	lineMax = 1 << 20
	// aliveEvery is the keepalive interval of both ends, and aliveWithin is the keepalive timeout.
	aliveEvery  = 2 * time.Second
	aliveWithin = 10 * time.Second
)

// multiplex starts a yamux session on conn.
func multiplex(conn io.ReadWriteCloser, client bool) (*yamux.Session, error) {
	config := yamux.DefaultConfig()
	config.KeepAliveInterval = aliveEvery
	config.ConnectionWriteTimeout = aliveWithin
	config.LogOutput = io.Discard // the streams report the errors
	if client {
		return yamux.Client(conn, config)
	}
	return yamux.Server(conn, config)
}

// stream is the yamux stream of one remote call.
type stream struct {
	net.Conn
	in *bufio.Reader
}

func newStream(conn net.Conn) *stream { return &stream{conn, bufio.NewReader(conn)} }

// Read reads the raw bytes that follow the JSON.
func (s *stream) Read(p []byte) (int, error) { return s.in.Read(p) }

var errLine = fmt.Errorf("line longer than %d bytes", lineMax)

// send writes v as one line of JSON.
func (s *stream) send(v any) error {
	line, err := json.Marshal(v)
	if err == nil && len(line) > lineMax {
		err = errLine
	}
	if err != nil {
		return err
	}
	_, err = s.Write(append(line, '\n'))
	return err
}

// receive reads one line of JSON.
func (s *stream) receive(into any) error {
	var line []byte
	for {
		part, err := s.in.ReadSlice('\n')
		line = append(line, part...)
		if err == nil {
			return json.Unmarshal(line, into)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return err
		}
		if len(line) > lineMax {
			return errLine
		}
	}
}

// request is the first message of a stream.
type request struct {
	Do   string          `json:"do"`
	With json.RawMessage `json:"with,omitempty"`
}

// reply is the response to a request.
type reply struct {
	Answer json.RawMessage `json:"answer,omitempty"`
	Error  string          `json:"error,omitempty"`
	// Missing marks the error as fs.ErrNotExist.
	Missing bool `json:"missing,omitempty"`
	// NoAddress marks the error as EADDRNOTAVAIL, whose number and text depend on the OS.
	NoAddress bool `json:"no_address,omitempty"`
}

// answer replies with a value or an error.
func (s *stream) answer(v any, err error) error {
	if err != nil {
		return s.send(reply{
			Error:     err.Error(),
			Missing:   errors.Is(err, fs.ErrNotExist),
			NoAddress: errors.Is(err, syscall.EADDRNOTAVAIL),
		})
	}
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return s.send(reply{Answer: text})
}

// replied reads a reply, and decodes its value or returns its error.
func (s *stream) replied(into any) error {
	var r reply
	if err := s.receive(&r); err != nil {
		return err
	}

	switch {
	case r.Missing:
		return remoteError{r.Error, fs.ErrNotExist}
	case r.NoAddress:
		return remoteError{r.Error, syscall.EADDRNOTAVAIL}
	case r.Error != "":
		return errors.New(r.Error)
	case into == nil:
		return nil
	}

	return json.Unmarshal(r.Answer, into)
}

// remoteError is an error message from the agent. It wraps the equivalent local error.
type remoteError struct {
	text  string
	cause error
}

// Error implements error.
func (e remoteError) Error() string { return e.text }

// Unwrap returns the local error.
func (e remoteError) Unwrap() error { return e.cause }
