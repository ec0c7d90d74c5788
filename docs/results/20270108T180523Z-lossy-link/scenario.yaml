name: lossy-link
description: Writes of 1 KiB over a 50 ms round trip, with and without packet loss.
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
load:
  rate: 2000/s
  schedule: poisson
  payload: 1024B
  keys: 200
  key_dist: uniform
  read_share: 0.0
  max_inflight: 8192
  timeout: 3s
warmup: 2s
steady: 5s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 3
seed: 1
system: raftmark
axes:
  loss:
    - "0"
    - 0.1%
    - 1%
  stack:
    - tls/cubic
    - tls/bbr
    - quic
    - quic/fec
