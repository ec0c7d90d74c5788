name: throughput
description: The throughput that the cluster sustains for 30 s, from one search.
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
  max_inflight: 65536
  timeout: 10s
warmup: 3s
steady: 10s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 1
seed: 1
system: raftmark
saturation:
  slo_p99: 50ms
  from: 1000/s
  start: 60112/s
  to: 512000/s
  growth: 2.0
  refine: 4
  warmup: 300ms
  hold: 1s
  confirm: 30s
  time_max: 1m15s
  shares: []
  share_hold: 4s
