name: stored
description: "Two zones: one is far."
placement: netns
nodes: 3
transport: tcp
log: pebble
sync: fsync
machine: pebble
heartbeat: 50ms
election:
  min: 150ms
  max: 300ms
disk_stall_max: 1s
disk_delay: 20ms
tracing: "on"
link:
  profile: wifi
  delay: 0s
  loss: 0
links:
  - from: 1
    to: 2
    loss: 0.00003
node:
  client.keys_max: "1000"
load:
  rate: 2000/s
  schedule: step
  steps: 100/s:5s,200/s:5s
  payload: 128B
  keys: 10000
  key_dist: uniform
  read_share: 0.0
  max_inflight: 8192
  timeout: 10s
warmup: 3s
steady: 10s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 1
seed: 1
system: raftmark
axes:
  batching:
    - "on"
    - "off"
