package kv

import "golang.org/x/sys/unix"

// allocate returns zeroed memory outside the Go heap, where the garbage collector would double what the cache costs.
func allocate(size int) []byte {
	memory, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil {
		return make([]byte, size)
	}
	_ = unix.Madvise(memory, unix.MADV_HUGEPAGE) // a hint: one page fault per segment instead of 512
	return memory
}

func free(memory []byte) { _ = unix.Munmap(memory) } // Munmap rejects Go heap memory
