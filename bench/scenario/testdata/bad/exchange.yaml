name: bad
placement: process
faults:
  - {kind: noop}
exchange:
  sizes: [64B, 0B]
  in_flight: []
  duration: 1ms
  heartbeat_every: 1us
  lanes: 0s
  snapshot: 1KiB
  heartbeat_max: 0s
  connections: 0
