name: failover-loaded
description: Throughput dip, backlog and recovery time after a leader kill under heavy
  load.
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
  rate: 46000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: hashed
  read_share: 0.1
  max_inflight: 262144
  timeout: 10s
warmup: 1s
steady: 2s
faults:
  - kind: leader-kill
    trials: 3
trial:
  settle: 300ms
  watch: 700ms
  recover: 5s
  recovery_optional: true
runs: 1
seed: 1
system: raftmark
