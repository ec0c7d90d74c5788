name: interrupted
placement: inproc
nodes: 3
transport: tcp
log: mem
sync: fsync
machine: mem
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
runs: 100
budget: 1h0m0s
seed: 1
system: raftmark
closed:
  proposers:
    - 1
  payload: 128B
  warmup: 10ms
  duration: 300ms
axes:
  batching:
    - "on"
    - "off"
