// Package workloads reads workload files and provides the built-in presets.
//
//	w, err := workloads.Load("ycsb-a") // or a file; returns a loadgen.Workload
//
// A file needs only the keys that differ from loadgen's defaults. Unknown keys are errors, and so is an explicit zero
// that would otherwise select a default.
//
//	description: a session store
//	mix: {get: 0.5, set: 0.3, incr: 0.1, cas: 0.1}   # shares that add up to 1
//	keys: 10000
//	key_dist: zipfian                                # uniform, zipfian, sequential, hashed or latest
//	zipf_s: 1.01                                     # exponent for zipfian and latest
//	hot_share: 0.2                                   # share of operations that go to key 0
//	preload: true                                    # write every key before the warm-up
//	sizes: 128B                                      # or 64B..4KiB, lognormal(256B,1.2,64KiB), 128B:9,4KiB:1
//	filler: random                                   # or text, constant
//
// # Differences from YCSB
//
// ycsb-a, -b, -c, -d and -f use the operation mixes, request distributions and 1,000-byte records of the YCSB core
// workloads A, B, C, D and F. They differ as follows:
//
//   - A record is a single value without fields, and an update rewrites all of it.
//   - The zipfian exponent is 1.01 instead of 0.99, because the generator requires an exponent above 1. Key 0 is the
//     hottest. YCSB scatters hot keys with a hash, which matters only for systems that are sensitive to key order.
//   - 100,000 records are preloaded instead of 1,000.
//   - D: an insert is a SET of a new key. A read may request a key whose insert is still in flight and find nothing,
//     whereas YCSB waits for the insert.
//   - F: a read-modify-write is a single CAS against the last value that the generator saw for the key. It takes one
//     round trip and cannot lose an update. A CAS with a stale value completes as ok and changes nothing.
//   - Latency is measured from the intended start, which is optional in YCSB.
//
// Workload E is missing because the key-value state machine has no scans.
package workloads
