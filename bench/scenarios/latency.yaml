name: latency
description: Commit latency and response time of TCP, TLS and QUIC under a light load.
placement: process
nodes: 3
log: pebble
machine: pebble
tracing: all # the p99.9 of the commit latency needs 3688 traced writes
load:
  rate: 1000/s
  payload: 128B
  key_dist: sequential # every acknowledged write is read back
  read_share: 0.1
warmup: 300ms
steady: 2s
runs: 6
interleave: slices
axes:
  transport: [tcp, tls, quic]
