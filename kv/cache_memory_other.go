//go:build !linux

package kv

func allocate(size int) []byte { return make([]byte, size) }

func free([]byte) {}
