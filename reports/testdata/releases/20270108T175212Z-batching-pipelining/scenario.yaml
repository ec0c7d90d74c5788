name: batching-pipelining
description: Throughput, and latency at a fixed rate, with and without batching and
  pipelining. Three nodes run in one process.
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
link:
  delay: 5ms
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
open:
  rates:
    - 1000/s
  warmup: 0s
  duration: 400ms
axes:
  batching:
    - "off"
    - "on"
  pipelining:
    - "off"
    - "on"
