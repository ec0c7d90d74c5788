name: transport
description: Latency and throughput of the transports without Raft, over loopback, for 64 B to 1 MiB and 1 to 256 messages in flight. Also measures heartbeat latency while other lanes are saturated.
placement: process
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
load:
  rate: 2000/s
  schedule: poisson
  payload: 128B
  keys: 10000
  key_dist: uniform
  read_share: 0.1
  max_inflight: 8192
  timeout: 10s
warmup: 3s
steady: 10s
trial:
  settle: 500ms
  watch: 1s
  recover: 15s
runs: 6
seed: 1
system: raftmark
exchange:
  sizes:
    - 64B
    - 256B
    - 1024B
    - 16384B
    - 131072B
    - 1048576B
  in_flight:
    - 1
    - 4
    - 16
    - 64
    - 256
  warmup: 25ms
  duration: 240ms
  lanes: 650ms
  heartbeat_every: 1ms
  snapshot: 67108864B
  heartbeat_max: 50ms
  connections: 9
axes:
  transport:
    - tcp
    - tls
    - quic
