name: batching-pipelining
description: Closed-loop throughput with and without batching and pipelining, on loopback and at a 10 ms round trip. Three nodes run in one process.
placement: inproc
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: "null"
heartbeat: 50ms
election:
  min: 150ms
  max: 300ms
disk_stall_max: 1s
disk_delay: 20ms
tracing: "on"
load:
  rate: 2000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: uniform
  read_share: 0.1
  max_inflight: 8192
  timeout: 10s
warmup: 3s
steady: 10s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 3
seed: 1
system: raftmark
closed:
  proposers:
    - 16384
  saturate: true
  payload: 128B
  warmup: 500ms
  duration: 600ms
axes:
  batching:
    - "off"
    - "on"
  pipelining:
    - "off"
    - "on"
  rtt:
    - "0"
    - 10ms
