// Package workloads reads workload files and provides the built-in presets.
//
//	m, err := workloads.Merge("ycsb-a") // or files; m.Workload is a loadgen.Workload
//
// A file needs only the keys that differ from loadgen's defaults. Unknown keys are errors, and so is an explicit zero
// that would otherwise select a default.
//
//	description: a session store
//	mix: {get: 0.5, set: 0.3, incr: 0.1, cas: 0.1}   # shares that add up to 1
//	keys: 10000
//	key_dist: zipfian                                # or another loadgen.KeyDist, such as uniform or hotspot
//	scatter: true                                    # spread neighboring keys over the key range, as YCSB does
//	zipf_s: 1.01                                     # exponent for zipfian and latest
//	hotspot_keys: 0.2                                # share of the keys that are hot with hotspot
//	hotspot_ops: 0.8                                 # share of operations that go to them
//	hot_share: 0.2                                   # share of operations that go to key 0
//	preload: true                                    # write every key before the warm-up
//	sizes: 128B                                      # or 64B..4KiB, lognormal(256B,1.2,64KiB), 128B:9,4KiB:1
//	filler: random                                   # or text, constant
//
// A file can also hold the properties of YCSB's CoreWorkload. docs/reference/workloads.md lists the supported ones, and
// how they and the presets differ from YCSB. [Merge] combines several presets and files.
//
// The package does not use magiconair/properties, which keeps no line numbers for errors, and refuses a whole file
// because of a Windows path such as C:\users.
package workloads
