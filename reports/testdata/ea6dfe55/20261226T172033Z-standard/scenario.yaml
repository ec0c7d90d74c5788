name: standard
description: Latency and failover of TCP and QUIC. Three processes on Pebble serve a steady load while the leader is killed repeatedly.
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
warmup: 3s
steady: 8s
faults:
  - kind: leader-kill
    trials: 4
  - kind: noop
    trials: 2
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 3
seed: 1
system: raftmark
axes:
  transport:
    - tcp
    - quic
