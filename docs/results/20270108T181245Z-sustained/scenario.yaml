name: sustained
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
warmup: 500ms
steady: 30s
trial:
  settle: 500ms
  watch: 1s
  recover: 2m0s
runs: 1
seed: 1
system: etcd
vars:
  election_timeout: "1000"
capacity:
  clients:
    - 256
  check_one_in: 64
axes:
  system:
    - etcd
    - raftmark
