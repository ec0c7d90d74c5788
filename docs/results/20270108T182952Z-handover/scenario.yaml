name: handover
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
steady: 5s
faults:
  - kind: leader-transfer
    trials: 3
  - kind: leader-shutdown
    trials: 3
  - kind: rolling-restart
    trials: 3
  - kind: noop
    trials: 3
trial:
  settle: 1.5s
  watch: 300ms
  recover: 20s
runs: 2
seed: 1
system: raftmark
