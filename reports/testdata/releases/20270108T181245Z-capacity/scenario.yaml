name: capacity
placement: testbed
nodes: 3
disk_delay: 20ms
load:
  rate: 2000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: hashed
  read_share: 0.0
  max_inflight: 8192
  timeout: 10s
  conns: per-client
warmup: 100ms
steady: 14s
trial:
  settle: 500ms
  watch: 1s
  recover: 2m0s
runs: 1
budget: 4m30s
interleave: rounds
seed: 1
system: etcd
vars:
  election_timeout: "1000"
capacity:
  clients:
    - 256
  check_one_in: 64
open:
  rates:
    - 340/s
    - 840/s
    - 1700/s
    - 2500/s
    - 4100/s
    - 8100/s
    - 12000/s
    - 16000/s
  warmup: 100ms
  duration: 1.5s
  runs: 3
axes:
  system:
    - etcd
    - raftmark
