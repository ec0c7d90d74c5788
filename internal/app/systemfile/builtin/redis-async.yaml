version: 1
name: redis-async
title: Redis with asynchronous replicas
install: apt install redis-server
server_version: redis-server --version
# There is no Sentinel, and so no failover: use this file for throughput and latency, and the file redis for faults.
promise: synced by the primary alone; replication is asynchronous, and reads are not linearizable
start: >
  redis-server --bind {{host}} --port {{client.port}} --protected-mode no --save ""
  --appendonly yes --appendfsync always --repl-diskless-sync-delay 0
  {{if not first}}--replicaof {{first.host}} {{first.client.port}}{{end}}
form:
  - {resp: INFO replication, ok: field.connected_slaves == last.index and not body matches "state=(wait_bgsave|send_bulk)"}
write: {resp: "SET {{key}} {{value}}"}
read: # WAIT 0 returns at once, and fails on a replica.
  resp: GET {{key}}
  then: [{resp: WAIT 0 100}]
definite: error
leader:
  resp: INFO replication
  leads: field.role == "master"
  follows: field.master_link_status == "up"
