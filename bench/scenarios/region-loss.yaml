name: region-loss
description: Outage and latency of five nodes in three regions, while each region is down.
regions: {virginia: 2, ohio: 2, oregon: 1}
round_trips:
  virginia: {ohio: 12ms, oregon: 64ms}
  ohio: {oregon: 52ms}
clients: virginia
leader: virginia
load:
  rate: 300/s
  payload: 128B
  key_dist: sequential # every acknowledged write is read back
warmup: 1s
steady: 4s
faults:
  - {kind: region-loss, trials: 6}
trial: {settle: 300ms, watch: 3s, recover: 30s}
axes:
  lost_region: [virginia, ohio, oregon]
