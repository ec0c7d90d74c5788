name: throughput
description: A short search for the maximum throughput of TCP and QUIC, with one run per arm. The saturation scenario is more precise.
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
  key_dist: sequential
  read_share: 0.1
  max_inflight: 8192
  timeout: 10s
  lag_tolerance: 50ms
warmup: 3s
steady: 10s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 3
seed: 1
system: raftmark
saturation:
  slo_p99: 50ms
  from: 1000/s
  to: 256000/s
  growth: 2.0
  refine: 2
  warmup: 300ms
  hold: 1s
  shares: []
  share_hold: 4s
axes:
  transport:
    - tcp
    - quic
