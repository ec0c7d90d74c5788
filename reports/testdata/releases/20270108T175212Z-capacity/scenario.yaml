name: capacity
description: Throughput of TCP, TLS and QUIC on a small state, and their latency at
  each load.
placement: process
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: pebble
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
  key_dist: hashed
  read_share: 0.0
  max_inflight: 8192
  timeout: 10s
warmup: 100ms
steady: 2s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 7
interleave: slices
seed: 1
system: raftmark
capacity:
  clients:
    - 1024
  check_one_in: 64
open:
  rates:
    - 9200/s
    - 23000/s
    - 46000/s
    - 69000/s
    - 92000/s
  warmup: 100ms
  duration: 400ms
  runs: 3
axes:
  transport:
    - tcp
    - tls
    - quic
