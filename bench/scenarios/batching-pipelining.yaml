name: batching-pipelining
description: Closed-loop throughput with and without batching and pipelining, on loopback and at a 10 ms round trip. Three nodes run in one process.
placement: inproc
nodes: 3
transport: tcp
log: pebble
machine: "null"
closed:
  proposers: [16384]
  saturate: true # each arm gets as many proposers as it needs to be the limit
  payload: 128B
  warmup: 500ms
  duration: 600ms
runs: 3
axes:
  batching: ["off", "on"]
  pipelining: ["off", "on"]
  rtt: ["0", 10ms]
