//go:build !linux

package wire

import (
	"errors"
	"io"
)

// Main says that there is no wire here.
func Main(io.Reader, io.Writer) error { return errors.New("the network lab needs Linux") }
