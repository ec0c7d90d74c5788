// Package pace slows down the table writes and deletions of a Pebble store, so that they do not stall requests.
//
// At full speed, a flush or a compaction occupies a CPU and the disk for hundreds of milliseconds, and requests queue
// for that long. [FS] pauses after each short step instead, which lets the queue drain. A store that falls behind
// declares its writes urgent, and they continue at full speed.
//
// The steps are tuned for ext4, where Pebble starts a table's writeback with sync_file_range every 256 KiB. On other
// file systems, it waits for an fdatasync every 1.25 MiB instead, which also lengthens the next pause. On macOS,
// it waits for an fsync every 256 KiB, which does not flush the drive's cache.
package pace
