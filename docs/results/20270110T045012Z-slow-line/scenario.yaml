name: slow-line
description: Writes of 1 KiB of text over links of 1 MB/s, with and without compression.
placement: process
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: pebble
heartbeat: 50ms
election:
  min: 500ms
  max: 1s
disk_stall_max: 1s
disk_delay: 20ms
tracing: "on"
link:
  bandwidth: 1MB/s
load:
  rate: 2000/s
  schedule: poisson
  payload: 1024B
  keys: 10000
  key_dist: hashed
  read_share: 0.0
  max_inflight: 8192
  timeout: 10s
  filler: text
warmup: 1s
steady: 2s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 3
seed: 1
system: raftmark
capacity:
  clients:
    - 64
axes:
  compression:
    - "false"
    - "true"
