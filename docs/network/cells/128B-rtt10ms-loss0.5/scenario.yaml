name: network-128B-rtt10ms-loss0.5
description: Commits over a round trip of 10ms that loses 0.5 % of packets.
placement: netns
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
link:
  delay: 5ms
  loss: 0.005
load:
  rate: 200/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: sequential
  read_share: 0.0
  max_inflight: 8192
  timeout: 10s
warmup: 1s
steady: 7s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 1
budget: 18m0s
seed: 1
system: raftmark
axes:
  stack:
    - tls/cubic
    - quic
