//go:build !linux

package main

// adoptOrphans does nothing, because containers run only on Linux.
func adoptOrphans() error { return nil }
