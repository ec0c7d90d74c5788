name: network-rtt150ms-loss0-heavy
description: Commits over a round trip of 150ms that loses 0% of packets.
placement: netns
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: pebble
heartbeat: 150ms
election:
  min: 1.5s
  max: 3s
disk_stall_max: 1s
disk_delay: 20ms
tracing: "on"
link:
  delay: 75ms
  loss: 0
load:
  rate: 2000/s
  schedule: poisson
  payload: 1024B
  keys: 200
  key_dist: uniform
  read_share: 0.0
  max_inflight: 8192
  timeout: 10s
warmup: 2.5s
steady: 7s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 5
interleave: runs
seed: 1
system: raftmark
axes:
  stack:
    - tls/cubic
    - tls/bbr
    - quic
    - quic/fec
