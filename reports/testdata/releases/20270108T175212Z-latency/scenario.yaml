name: latency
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
tracing: all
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
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 7
interleave: slices
seed: 1
system: raftmark
axes:
  transport:
    - tcp
    - tls
    - quic
