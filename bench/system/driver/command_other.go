//go:build !linux

package driver

import "syscall"

// killWithParent does nothing, because only Linux has a parent-death signal. A client process still gets EOF on stdin
// when its parent exits.
func killWithParent(*syscall.SysProcAttr) {}
