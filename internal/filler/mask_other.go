//go:build !amd64

package filler

func mask(to, from []byte, key uint64) { maskWords(to, from, key) }
