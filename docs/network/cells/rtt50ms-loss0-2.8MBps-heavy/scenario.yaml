name: network-rtt50ms-loss0-2.8MBps-heavy
description: Commits over a round trip of 50ms that loses 0% of packets.
placement: netns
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
  delay: 25ms
  bandwidth: 2800kB/s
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
warmup: 1.5s
steady: 5s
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
