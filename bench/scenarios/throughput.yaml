name: throughput
description: The throughput that TCP and QUIC sustain for 30 s, with one run per arm. The saturation scenario is more precise.
placement: process
nodes: 3
log: pebble
machine: pebble
load:
  payload: 128B
  key_dist: hashed # every write has a new key, in scattered order, so the state grows throughout the search
  read_share: 0.1
  max_inflight: 65536 # an overload must queue, not be shed
saturation:
  slo_p99: 50ms # above the noise of a shared host, and below the queueing delay of a short overload
  from: 1000/s
  to: 256000/s
  growth: 2
  refine: 4 # the rates are 4.4% apart
  warmup: 300ms
  hold: 1s
  confirm: 30s # across flushes, compactions and snapshots
  shares: []
axes:
  transport: [tcp, quic]
