description: "YCSB A, update heavy: half reads, half updates; a session store"
mix: {get: 0.5, set: 0.5}
keys: 100000
key_dist: scrambled
scatter: true
preload: true
sizes: 1000B
