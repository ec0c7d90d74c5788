description: "YCSB D, read latest: 95 % reads of recent inserts, 5 % inserts; status messages"
mix: {get: 0.95, set: 0.05}
keys: 100000
key_dist: latest
scatter: true
preload: true
sizes: 1000B
