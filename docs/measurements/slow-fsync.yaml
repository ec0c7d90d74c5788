name: slow-fsync
description: Response time and throughput of three nodes whose every fsync takes 5 ms longer.
nodes: 3
sync_delay: 5ms
load:
  rate: 200/s
  payload: 128B
  key_dist: hashed
  read_share: 0.1
warmup: 1s
steady: 5s
