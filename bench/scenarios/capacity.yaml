name: capacity
description: Throughput, latency and CPU time per write through the client port, in a closed loop with 1 to 1024 clients.
placement: process
nodes: 3
log: pebble
machine: pebble
load:
  payload: 128B
  key_dist: hashed # a new key per write, in scattered order; every acknowledged write is read back
  read_share: 0
capacity:
  clients: [1, 64, 1024]
warmup: 1s
steady: 5s
