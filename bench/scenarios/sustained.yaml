name: sustained
description: The mean throughput of a closed loop over 30 s, including the flushes and compactions that it leaves.
placement: process
nodes: 3
log: pebble
machine: pebble
load:
  payload: 128B
  key_dist: hashed # a new key per write, in scattered order, so the state grows and must be compacted
  read_share: 0
capacity:
  clients: [1024]
  check_one_in: 64 # reading millions of keys back would take longer than writing them
warmup: 500ms
steady: 30s
