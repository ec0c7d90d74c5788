// Package quantity is the one grammar of numbers with units, for all flags and files of raftmark.
//
//	1_000   2.5e3                    numbers: underscores may stand between digits
//	0.01   1%                        shares
//	128   128B   4KiB   64KB   1.5MB   bytes: KiB, MiB and GiB are powers of 1024; kB, KB, MB and GB of 1000
//	100MB/s   100MB                    bandwidths: bytes a second
//	5000   5000/s   5k/s   1M/s   300/m   rates: a second, or a minute
//
// Durations are those of [time.ParseDuration]: 250ms, 2m30s.
//
// The smallest use:
//
//	n, ok := quantity.Bytes("64KiB")
//
// What it does not do: it has no bounds, and only ShareFlag has a message. Each caller checks its own bounds.
package quantity
