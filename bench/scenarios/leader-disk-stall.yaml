name: leader-disk-stall
description: The leader's disk stalls for four seconds, with and without stepping down. Clients wait for that disk only with raft.await_leader_sync.
placement: process
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: pebble
heartbeat: 50ms
election: {min: 150ms, max: 300ms}
load:
  rate: 500/s
  schedule: poisson
  payload: 128B
  key_dist: sequential # every acknowledged write is read back
  read_share: 0.1
  timeout: 10s
warmup: 3s
steady: 5s
faults:
  - {kind: leader-disk-stall, trials: 4}
  - {kind: noop, trials: 1}
trial: {settle: 500ms, watch: 4s, recover: 15s}
runs: 2
axes:
  disk_stall_max: [1s, "off"]
