name: closed
description: Closed-loop commit throughput with 1 to 1024 proposers. Three nodes run in one process, with TCP, a Pebble log with fsync and a null state machine.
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
runs: 5
seed: 1
system: raftmark
closed:
  proposers:
    - 1
    - 64
    - 256
    - 1024
  payload: 128B
  warmup: 1s
  duration: 2s
axes:
  transport:
    - tcp
    - tls
    - quic
