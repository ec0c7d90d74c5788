package filler

import "golang.org/x/sys/cpu"

func mask(to, from []byte, key uint64) {
	if n := len(to) &^ 63; n > 0 && cpu.X86.HasAVX2 {
		maskAVX2(&to[0], &from[:n][0], n, key)
		to = to[n:]
		from = from[n:]
	}
	maskWords(to, from, key)
}

// maskAVX2 is maskWords for n bytes, a positive multiple of 64. It takes about as long as a copy.
//
//go:noescape
func maskAVX2(to, from *byte, n int, key uint64)
