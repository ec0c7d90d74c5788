name: network-rtt90ms-loss0.03-capacity
description: Commits over a round trip of 90ms that loses 0.03% of packets.
placement: netns
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: pebble
heartbeat: 90ms
election:
  min: 900ms
  max: 1.8s
disk_stall_max: 1s
disk_delay: 20ms
tracing: "on"
link:
  delay: 45ms
  loss: 0.0003
load:
  rate: 8000/s
  schedule: poisson
  payload: 1024B
  keys: 200
  key_dist: uniform
  read_share: 0.0
  max_inflight: 2240
  timeout: 10s
warmup: 7.9s
steady: 5.8s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 2
interleave: runs
seed: 1
system: raftmark
axes:
  stack:
    - tls/cubic
    - tls/bbr
    - quic
    - quic/fec
