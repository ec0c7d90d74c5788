description: "YCSB F, read-modify-write: half reads, half compare-and-sets; a user database"
mix: {get: 0.5, cas: 0.5}
keys: 100000
key_dist: scrambled
scatter: true
preload: true
sizes: 1000B
