// Package quantity parses numbers with units for all flags and files of raftmark.
//
//	1_000   2.5e3                         numbers; underscores may separate digits
//	0.01   1%                             fractions
//	128   128B   4KiB   64KB   1.5MB      bytes; KiB, MiB and GiB are powers of 1024, and kB, KB, MB and GB of 1000
//	100MB/s   100MB   1Gbit/s   100Mbps   bandwidths, in bytes or bits per second
//	5000   5000/s   5k/s   1M/s   300/m   rates, per second or per minute
//	250ms   2m30s   2 min   1d            durations
//	2ms   1ms..4ms                        spreads: durations that may vary
//
//	n, ok := quantity.Bytes("64KiB")
//
// The caller checks bounds and reports errors. Only ShareFlag and Spread have an error message.
package quantity
