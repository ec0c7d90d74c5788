description: "YCSB B, read mostly: 95 % reads, 5 % updates; photo tagging"
mix: {get: 0.95, set: 0.05}
keys: 100000
key_dist: scrambled
scatter: true
preload: true
sizes: 1000B
