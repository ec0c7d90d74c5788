# The gain of compression on a slow line. See transports.md.
name: slow-line
description: Writes of 1 KiB of text over links of 1 MB/s, with and without compression.
election: {min: 500ms, max: 1s}
link: {bandwidth: 1MB/s}
load: {payload: 1KiB, filler: text, key_dist: hashed, read_share: 0}
capacity: {clients: [64]}
warmup: 1s
steady: 2s
runs: 3
axes:
  compression: [false, true]
