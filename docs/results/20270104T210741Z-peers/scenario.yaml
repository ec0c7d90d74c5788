name: peers
description: "Raft libraries and the baseline: 3 nodes in one process, real files and fsync, loopback TCP, a closed loop, an open loop, and the outage after an abrupt stop of the leader."
placement: inproc
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: "null"
heartbeat: 50ms
election:
  min: 150ms
  max: 300ms
disk_stall_max: 1s
disk_delay: 20ms
tracing: "on"
load:
  rate: 2000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: uniform
  read_share: 0.1
  max_inflight: 8192
  timeout: 10s
warmup: 3s
steady: 10s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 6
seed: 1
system: floor
closed:
  proposers:
    - 1024
  payload: 128B
  payloads:
    - 1024B
  warmup: 1s
  duration: 1s
stops:
  trials: 2
  rate: 1000/s
  settle: 300ms
axes:
  system:
    - floor
    - raftmark
    - etcd-raft
    - hashicorp-raft
    - dragonboat
    - dragonboat-tan
    - etcd
