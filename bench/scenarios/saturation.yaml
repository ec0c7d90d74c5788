name: saturation
description: Maximum throughput of three processes with p99 within 10 ms on TCP and QUIC, and latency at 30, 60 and 80% of that rate.
placement: process
nodes: 3
log: pebble
sync: fsync
machine: pebble
load:
  schedule: poisson
  payload: 128B
  key_dist: hashed # every acknowledged write is read back
  read_share: 0.1
  timeout: 10s
saturation:
  slo_p99: 10ms
  from: 1000/s
  to: 80000/s
  growth: 1.6
  refine: 3
  warmup: 500ms
  hold: 2s
  confirm: 30s
  shares: [0.3, 0.6, 0.8]
  share_hold: 4s
runs: 3
axes:
  transport: [tcp, quic]
