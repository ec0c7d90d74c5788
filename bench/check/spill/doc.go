// Package spill stores immutable blocks of bytes: the first ones in memory, and the rest in a temporary file.
//
// The file may share a disk with a system whose fsyncs are being measured. A short run therefore never writes it. A
// long run starts the writeback of each block at once, so that dirty pages never accumulate into a burst.
package spill
