name: standard
placement: testbed
nodes: 3
disk_delay: 20ms
load:
  rate: 200/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: sequential
  read_share: 0.1
  max_inflight: 8192
  timeout: 10s
warmup: 300ms
steady: 5s
faults:
  - kind: leader-kill
    trials: 6
trial:
  settle: 300ms
  watch: 300ms
  recover: 2m0s
runs: 2
seed: 1
system: etcd
vars:
  election_timeout: "1000"
axes:
  system:
    - etcd
    - raftmark
