description: "YCSB C, read only; a user profile cache"
mix: {get: 1}
keys: 100000
key_dist: scrambled
scatter: true
preload: true
sizes: 1000B
