package agent

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
)

// standard is the standard input and output of this process.
type standard struct{ in, out *os.File }

// Standard returns this process's standard input and output as one connection, which then has exclusive use of them.
//
// Note: [os.Stdin] is unsuitable. If a host loses its network, sshd keeps the pipes open for hours. Closing os.Stdin
// would not unblock a pending Read, so the nodes would keep running.
func Standard() (io.ReadWriteCloser, error) {
	for fd := range 2 { // set both before calling NewFile, because they may share a socket
		if err := syscall.SetNonblock(fd, true); err != nil {
			return nil, fmt.Errorf("prepare standard input and output: %w", err)
		}
	}
	return standard{os.NewFile(0, "standard input"), os.NewFile(1, "standard output")}, nil
}

// Read implements [io.Reader].
func (s standard) Read(p []byte) (int, error) { return s.in.Read(p) }

// Write implements [io.Writer].
func (s standard) Write(p []byte) (int, error) { return s.out.Write(p) }

// Close implements [io.Closer].
func (s standard) Close() error { return errors.Join(s.in.Close(), s.out.Close()) }
