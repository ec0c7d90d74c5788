name: failover-loaded
placement: testbed
nodes: 3
disk_delay: 20ms
load:
  rate: 1700/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: hashed
  read_share: 0.1
  max_inflight: 262144
  timeout: 10s
warmup: 1s
steady: 2s
faults:
  - kind: leader-kill
    trials: 3
trial:
  settle: 300ms
  watch: 700ms
  recover: 2m0s
  recovery_optional: true
runs: 1
seed: 1
system: etcd
vars:
  election_timeout: "1000"
axes:
  system:
    - etcd
    - raftmark
