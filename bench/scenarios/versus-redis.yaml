name: versus-redis
description: Maximum write throughput of raftmark and of a Redis primary with two replicas, all with fsync. Redis acknowledges before it replicates. Needs redis-server.
placement: testbed
nodes: 3
load:
  payload: 128B
  key_dist: sequential # every acknowledged write is read back
  read_share: 0
  conns: auto # both systems pipeline RESP over the same number of connections
  lag_tolerance: 50ms # near saturation, the nodes delay a generator on the same CPUs
saturation:
  slo_p99: 50ms
  from: 2000/s
  to: 256000/s
  growth: 2
  refine: 2
  warmup: 300ms
  hold: 1s
  shares: [0.5]
  share_hold: 2s
runs: 3
axes:
  system: [raftmark, redis-async]
