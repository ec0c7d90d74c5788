//go:build !linux

package hostwatch

import (
	"errors"
	"io"
)

// Main is not supported on this system.
func Main(io.Writer, func() float64) error { return errors.ErrUnsupported }
