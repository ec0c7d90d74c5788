name: hour
description: One hour at 5,000 operations per second, with a leader kill every five minutes. Does performance drift?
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
  rate: 5000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: sequential
  read_share: 0.1
  max_inflight: 8192
  timeout: 10s
warmup: 5s
steady: 5m0s
faults:
  - kind: leader-kill
    trials: 11
trial:
  settle: 5m0s
  watch: 1s
  recover: 30s
runs: 1
seed: 1
system: raftmark
