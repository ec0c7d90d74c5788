name: hour
description: One hour at 5,000 operations per second, with a leader kill every five minutes. Does performance drift?
load: {rate: 5000/s, payload: 128B, key_dist: sequential, read_share: 0.1, timeout: 10s}
warmup: 5s
steady: 5m
faults:
  - {kind: leader-kill, trials: 11}
trial: {settle: 5m, recover: 30s}
