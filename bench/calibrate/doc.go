// Package calibrate measures a host's disk, network and timer latencies before a benchmark. Reports use them as a
// reference for the benchmark's results.
//
//	Run(ctx, Options) ──► storage ──► fsync ──► round trips ──► timer ──► generator ──► result.Calibration
//
// The measurements:
//
//   - storage: the durability probe, described below.
//   - fsync: sequential writes of 512 B to a preallocated file in the data directory, each followed by fdatasync.
//   - rtt: sequential echoes of 256 B over a loopback TCP connection.
//   - transports: the round trip of an append and of a heartbeat over the nodes' transport, from Send to delivery. Both
//     endpoints are in this process, and one message is in flight.
//   - timer: how late the load generator's timer fires after a sleep of 1 ms.
//   - generator: the operations per second of the load generator and its client, against an in-process server that
//     replies immediately.
//
// # The durability probe
//
// The probe estimates whether data that was synced in the data directory survives a power failure. The verdict is the
// first of these that applies:
//
//	no stable storage: REASON   the directory is in memory: tmpfs or ramfs, according to statfs; an overlay with such
//	                            an upper layer, or mounted with volatile; a RAM disk; a loop device on any of these
//	suspicious: REASON          the file system is mounted with nobarrier, or the median time to overwrite 4 KiB and
//	                            call fdatasync is below 20 µs
//	honest                      the probe found no problem
//
// The 20 µs limit lies between the latency of memory and that of the fastest disk with published numbers. An Optane
// P4800X with ext4 takes 50 µs per sync, or 47 µs with O_DIRECT (percona.com, "Update on fsync Performance", 2019). A
// write that stays in memory takes a few microseconds at most; the probe measures this too, by overwriting without a
// sync. Persistent memory can be both faster than the limit and durable. The verdict is then wrong, so the report also
// shows the measured times.
//
// The probe records the device's write cache mode from queue/write_cache in sysfs. With "write back", each sync flushes
// the cache. With "write through", the kernel sends no flush and relies on the device. The mode does not affect the
// verdict, because either can be correct.
//
// The probe cannot detect a disk or hypervisor that ignores flushes but is as slow as a real disk. It also cannot see
// what the server of a network file system does.
//
// The benchmark, not this package, decides whether a result is valid.
package calibrate
