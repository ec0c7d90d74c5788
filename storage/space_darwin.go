package storage

import "golang.org/x/sys/unix"

// blockBytes returns the unit of the block counts. On macOS that is f_bsize; the optimal I/O size is f_iosize.
func blockBytes(s *unix.Statfs_t) uint64 { return uint64(s.Bsize) }
