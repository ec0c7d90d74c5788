name: capacity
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
  rate: 2000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: hashed
  read_share: 0.0
  max_inflight: 8192
  timeout: 10s
warmup: 200ms
steady: 2s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 1
budget: 1m30s
precision: 0.01
seed: 1
system: raftmark
capacity:
  clients:
    - 64
axes:
  compression:
    - "false"
    - "true"
