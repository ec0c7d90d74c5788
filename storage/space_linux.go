package storage

import "golang.org/x/sys/unix"

// blockBytes returns the unit of the block counts, which is f_frsize; see statfs(2). It falls back to f_bsize only if
// f_frsize is not reported. f_bsize is the optimal I/O size and can differ: a directory that a VM shares with its host
// reports 1 MiB, although its blocks are 4 KiB.
func blockBytes(s *unix.Statfs_t) uint64 {
	if s.Frsize > 0 {
		return uint64(s.Frsize) // the field's type depends on the architecture
	}
	return uint64(s.Bsize)
}
