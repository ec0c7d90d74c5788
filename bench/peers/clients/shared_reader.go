package clients

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"runtime"
	"strings"
	"sync"
)

// readFunc returns a key's value, or nil if the key does not exist.
type readFunc func(key string) (*string, error)

// sharedReader sends the reads of all client processes of a cluster to one of them: the first that has a read. That
// process owns an abstract Unix socket, which leaves no file behind when raftmark kills the process.
type sharedReader struct {
	// elect returns the reader of the process that owns the socket.
	elect func() (readFunc, error)
}

// newSharedReader returns the reader for the cluster with these nodes. It serves other processes until ctx is done.
func newSharedReader(ctx context.Context, nodes []string, own readFunc) *sharedReader {
	socket := fmt.Sprintf("@raftmark-reader-%x", sha256.Sum256([]byte(strings.Join(nodes, " "))))
	return &sharedReader{elect: sync.OnceValues(func() (readFunc, error) { return electReader(ctx, socket, own) })}
}

func (s *sharedReader) read(key string) (*string, error) {
	read, err := s.elect()
	if err != nil {
		return nil, err
	}

	value, err := read(key)
	switch {
	case err != nil:
		return nil, unavailable(err) // a read can always be repeated
	case value == nil:
		return nil, errMissing
	}
	return value, nil
}

func electReader(ctx context.Context, socket string, own readFunc) (readFunc, error) {
	if runtime.GOOS != "linux" {
		return nil, errors.New("reads from RabbitMQ need a client on Linux")
	}

	if listener, err := new(net.ListenConfig).Listen(ctx, "unix", socket); err == nil {
		context.AfterFunc(ctx, func() { _ = listener.Close() })
		server := rpc.NewServer()
		go server.Accept(listener)
		return own, server.RegisterName("Reader", readService{own})
	}

	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, fmt.Errorf("connect to the client process that reads: %w", err)
	}
	owner := rpc.NewClient(conn)
	context.AfterFunc(ctx, func() { _ = owner.Close() })

	return func(key string) (*string, error) {
		var values []string
		if err := owner.Call("Reader.Read", key, &values); err != nil || len(values) == 0 {
			return nil, err
		}
		return &values[0], nil
	}, nil
}

type readService struct{ read readFunc }

// Read replies with one value or none, because gob cannot tell a pointer to "" from nil.
func (s readService) Read(key string, values *[]string) error {
	value, err := s.read(key)
	if value != nil {
		*values = []string{*value}
	}
	return err
}
