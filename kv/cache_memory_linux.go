package kv

import "golang.org/x/sys/unix"

// allocate returns zeroed memory outside the Go heap. On the heap, the garbage collector's headroom would double the
// memory footprint of the cache.
func allocate(size int) []byte {
	memory, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil {
		return make([]byte, size)
	}
	_ = unix.Madvise(memory, unix.MADV_HUGEPAGE) // best effort: one page fault per segment instead of 512
	return memory
}

func free(memory []byte) { _ = unix.Munmap(memory) } // Munmap rejects Go heap memory
