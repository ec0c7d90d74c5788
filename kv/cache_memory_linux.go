package kv

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// allocate returns memory outside the Go heap, where the garbage collector would double what the cache costs. Like
// make, it panics if there is none.
func allocate(size int) []byte {
	memory, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil {
		panic(fmt.Errorf("allocate %d bytes: %w", size, err))
	}
	_ = unix.Madvise(memory, unix.MADV_HUGEPAGE) // a hint: one page fault per segment instead of 512
	return memory
}

func free(memory []byte) { _ = unix.Munmap(memory) } // fails only for memory that is not from allocate
