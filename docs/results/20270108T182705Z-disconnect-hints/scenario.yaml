name: disconnect-hints
description: Outage after a leader kill, with and without starting an election as
  soon as the connections to the leader break.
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
  - kind: leader-kill
    trials: 12
  - kind: noop
    trials: 3
trial:
  settle: 500ms
  watch: 500ms
  recover: 15s
runs: 2
seed: 1
system: raftmark
axes:
  disconnect_hints:
    - "false"
    - "true"
