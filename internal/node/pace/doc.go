// Package pace slows down the table writes and deletions of a Pebble store, so that they do not stall requests.
//
// At full speed, a flush or a compaction occupies a CPU and the disk for hundreds of milliseconds, and requests queue
// for that long. [FS] pauses after each short step instead, which lets the queue drain. A store that falls behind
// declares its writes urgent, and they continue at full speed.
package pace
