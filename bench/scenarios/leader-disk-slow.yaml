name: leader-disk-slow
description: Latency while each fsync of the leader's log takes 20 ms longer. The followers commit without it, so the reply waits only with raft.await_leader_sync.
placement: process
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: pebble
heartbeat: 50ms
election: {min: 150ms, max: 300ms}
disk_delay: 20ms
load:
  schedule: poisson
  payload: 128B
  key_dist: sequential # every acknowledged write is read back
  read_share: 0.1
  timeout: 10s
warmup: 3s
steady: 5s
faults:
  - {kind: leader-disk-slow, trials: 2}
  - {kind: noop, trials: 1}
trial: {settle: 500ms, watch: 6s, recover: 15s}
runs: 3
axes:
  rate: [300/s, 1200/s]
