//go:build !linux

package relay

import (
	"errors"
	"io"
)

// Main is supported on Linux only.
func Main(io.Reader, io.Writer) error { return errors.New("the network lab needs Linux") }
