package loopback

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"syscall"
)

// A reservation is named after its port, without an IP address, because a server may bind a wildcard. It ends when it
// is closed or its process exits. Both functions return EADDRINUSE if the port is reserved.

// reserveWithSocket binds an abstract Unix socket. Only Linux has them. They belong to a network namespace.
func reserveWithSocket(port int) (io.Closer, error) {
	return net.Listen("unix", fmt.Sprintf("@raftmark port %d", port))
}

// reserveWithFile locks an empty file. It is not in os.TempDir, which differs between the users of a Mac.
func reserveWithFile(port int) (io.Closer, error) {
	path := fmt.Sprintf("/tmp/raftmark-port-%d", port)
	file, err := os.OpenFile(path, os.O_RDONLY|os.O_CREATE|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0o444)
	if errors.Is(err, fs.ErrPermission) { // another user has a strict umask, so the state of the lock is unknown
		return nil, syscall.EADDRINUSE
	}
	if err != nil {
		return nil, err
	}

	if err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err == nil {
		return file, nil
	}

	_ = file.Close() // nothing was written
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, syscall.EADDRINUSE
	}
	return nil, err
}
