name: failover-loaded
description: Throughput dip, backlog and recovery time of TCP and QUIC after a leader kill under heavy load.
placement: process
nodes: 3
log: pebble
machine: pebble
load:
  rate: 10000/s # raftmark bench overview replaces this with half of the sustained throughput
  payload: 128B
  key_dist: hashed # every acknowledged write is read back
  read_share: 0.1
  max_inflight: 262144 # the backlog of an outage must queue, not be shed
warmup: 1s
steady: 2s
faults:
  - {kind: leader-kill, trials: 3} # each adds about 60,000 writes to read back
trial: {settle: 300ms, watch: 700ms, recover: 5s, recovery_optional: true}
axes:
  transport: [tcp, quic]
