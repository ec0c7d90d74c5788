name: elections-real
description: Outage by election timeout when the leader of five processes is killed under load, as in Figure 16 of the Raft paper.
placement: process
nodes: 5
transport: tcp
log: pebble
machine: pebble
tick: 1ms
raft: {disconnect_hints: false} # with them, a kill would not wait for the election timeout
load: {rate: 200/s, schedule: poisson, payload: 128B, key_dist: sequential, read_share: 0.1, timeout: 10s}
warmup: 3s
steady: 5s
faults:
  - {kind: leader-kill, trials: 10}
  - {kind: noop, trials: 2}
trial: {settle: 500ms, watch: 500ms, recover: 15s}
runs: 1
axes:
  election: [12ms..24ms/6ms, 25ms..50ms/12ms, 50ms..100ms/25ms, 100ms..200ms/50ms, 150ms..300ms/75ms]
