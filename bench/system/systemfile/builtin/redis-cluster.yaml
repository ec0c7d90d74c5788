version: 1
name: redis-cluster
title: Redis Cluster
install: apt install redis-server (7.0 or later)
server_version: redis-server --version
vars:
  election_timeout: 15000 # cluster-node-timeout, as shipped
  # none is hardened without fsync.
  durability: {default: hardened, one_of: [hardened, shipped, none]}
  # auto uses WAITAOF unless raftmark starts a Redis before 7.2. Use wait for a running cluster of such a version.
  confirm: {default: auto, one_of: [auto, wait]}
promise: >
  {{if durability == "shipped"}}in the primary's memory; replication and snapshots are asynchronous
  {{else if durability == "none"}}written without fsync by the primary, and received by one replica
  {{else if confirm == "wait"}}synced by the primary, and received by one replica
  {{else}}synced by the primary and one replica; before Redis 7.2 the replica has only received it{{end}}
durable: durability == "hardened"
ordered: true
renewal: "{{election_timeout | div 2}}ms" # a node pings each other node at least twice per timeout
# The load goes to one shard: the hash tag {raftmark} puts all keys into slot 3409. A failover needs the votes of a
# majority of the primaries, so nodes 4 and 5 are the primaries of the other slots. All other nodes form the shard.
nodes: 5
ports: [client, bus]
# By default, a replica would move to node 4 or 5, the shard would stop without them, and a full sync would wait 5 s.
start: >
  redis-server --bind {{listen}} --port {{client.port}} --protected-mode no
  --cluster-enabled yes --cluster-port {{bus.port}} --cluster-announce-ip {{host}}
  --cluster-node-timeout {{election_timeout}}
  --cluster-allow-replica-migration no --cluster-require-full-coverage no --repl-diskless-sync-delay 0
  {{if durability != "shipped"}}--save "" --appendonly yes --appendfsync {{if durability == "none"}}no{{else}}always{{end}}{{end}}
  {{if nodes < 5}}{{fail "a shard with a failover needs at least 5 nodes: use -L nodes=5"}}{{end}}
form:
  - {resp: CLUSTER MYID, capture: {primary: body}}
  - {for: each, resp: "CLUSTER SET-CONFIG-EPOCH {{id}}", ok: not error or error contains "already"}
  - for: each
    if: id == 1 or id == 4 or id == 5
    resp: CLUSTER ADDSLOTSRANGE {{if id == 1}}0 5460{{else if id == 4}}5461 10922{{else}}10923 16383{{end}}
    ok: not error or error contains "already"
  - {for: others, resp: "CLUSTER MEET {{first.host}} {{first.client.port}} {{first.bus.port}}"}
  - {for: others, if: id != 4 and id != 5, resp: "CLUSTER REPLICATE {{primary}}"}
  - {for: each, resp: CLUSTER INFO, ok: field.cluster_known_nodes == nodes and field.cluster_slots_ok == 16384}
  - {for: each, resp: "CLUSTER REPLICAS {{primary}}", ok: json.1} # a primary votes only for a replica that it knows
write:
  resp: SET {raftmark}{{key}} {{value}}
  then:
    - if: durability == "hardened" and confirm == "auto" and not version < 7.2
      resp: WAITAOF 1 1 0
      ok: json.0 == 1 and json.1 >= 1
    - if: durability == "none" or durability == "hardened" and version < 7.2 or durability == "hardened" and confirm == "wait"
      resp: WAIT 1 0
      ok: body >= 1
read: # A replica redirects the GET. A primary that was replaced may still answer it, but has no replica to wait for.
  resp: GET {raftmark}{{key}}
  then:
    - if: durability == "hardened" and confirm == "auto" and not version < 7.2
      resp: WAITAOF 1 1 100
      ok: json.0 == 1 and json.1 >= 1
    - if: durability == "none" or durability == "hardened" and version < 7.2 or durability == "hardened" and confirm == "wait"
      resp: WAIT 1 100
      ok: body >= 1
definite: error
leader:
  resp: INFO replication
  leads: field.role == "master" and body contains ",state=online,"
  follows: field.master_link_status == "up" or id == 4 or id == 5
ready: {resp: CLUSTER INFO, ok: field.cluster_state == "ok" and field.cluster_slots_ok == 16384}
disclose:
  features: >
    keeps all data in memory, offers data structures, transactions, scripts and expiry, and scales by sharding, although
    this load uses only one shard
