//go:build !linux

package supervisor

import "io"

// Main fails, because the supervisor needs a child subreaper and /proc.
func Main(io.Reader, io.Writer) error { return Available() }
