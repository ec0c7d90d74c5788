name: standard
description: Outage of each transport after a leader kill under a light load, with
  and without disconnect hints.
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
  rate: 1000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: sequential
  read_share: 0.1
  max_inflight: 8192
  timeout: 10s
warmup: 300ms
steady: 1s
faults:
  - kind: leader-kill
    trials: 6
trial:
  settle: 100ms
  watch: 300ms
  recover: 15s
runs: 1
seed: 1
system: raftmark
axes:
  disconnect_hints:
    - "false"
    - "true"
  transport:
    - tcp
    - tls
    - quic
