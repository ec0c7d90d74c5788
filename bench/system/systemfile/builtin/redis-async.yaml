version: 1
name: redis-async
title: Redis with asynchronous replicas
install: apt install redis-server
server_version: redis-server --version
vars:
  durability: {default: hardened, one_of: [hardened, shipped, none]}
  # Before Redis 7, any client can choose the file that the server writes. Such nodes leave loopback only by consent.
  network: {default: untrusted, one_of: [untrusted, trusted]}
# There is no Sentinel, and so no failover: use this file for throughput and latency, and the file redis for faults.
promise: >
  {{if durability == "hardened"}}synced by{{else if durability == "none"}}written without fsync by{{else}}in the memory of{{end}}
  the primary alone; replication is asynchronous
durable: durability == "hardened"
ordered: true
renewal: 10s # repl-ping-replica-period
start: >
  redis-server --bind {{listen}} --port {{client.port}} --protected-mode no --repl-diskless-sync-delay 0
  {{if durability != "shipped"}}--save "" --appendonly yes --appendfsync {{if durability == "none"}}no{{else}}always{{end}}{{end}}
  {{if not first}}--replicaof {{first.host}} {{first.client.port}}{{end}}
  {{if network != "trusted" and not version >= 7 and not listen matches '^(127[.]|::1$)'}}
  {{fail "before Redis 7, anyone who can reach its port can write files on this host; upgrade it, or add --set network=trusted"}}
  {{end}}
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
disclose:
  features: keeps all data in memory, and offers data structures, transactions, scripts and expiry
