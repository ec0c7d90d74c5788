name: regions
description: Commit latency with the leader in each of three regions, two on one continent and one across an ocean.
placement: netns
nodes: 3
links: # each way
  - {from: 1, to: 2, delay: 15ms}
  - {from: 1, to: 3, delay: 40ms}
  - {from: 2, to: 3, delay: 55ms}
load: # the clients are next to the leader
  rate: 500/s
  payload: 128B
  key_dist: sequential # every acknowledged write is read back
warmup: 2s
steady: 5s
runs: 3
axes:
  leader: ["1", "2", "3"]
