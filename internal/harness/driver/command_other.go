//go:build !linux

package driver

import "syscall"

// killWithParent does nothing: only Linux has a parent-death signal. A client process still sees its input close.
func killWithParent(*syscall.SysProcAttr) {}
