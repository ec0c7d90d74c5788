version: 1
name: redis
title: Redis Sentinel
install: apt install redis-server redis-sentinel
server_version: redis-server --version
vars:
  election_timeout: 30000 # down-after-milliseconds, as in the shipped sentinel.conf
  failover_timeout: 180000 # as shipped; after a split vote, the Sentinels wait for twice as long
  # none is hardened without fsync.
  durability: {default: hardened, one_of: [hardened, shipped, none]}
  # auto uses WAITAOF unless raftmark starts a Redis before 7.2. Use wait for a running cluster of such a version.
  confirm: {default: auto, one_of: [auto, wait]}
  # Before Redis 7, any client can choose the file that the server writes. Such nodes leave loopback only by consent.
  network: {default: untrusted, one_of: [untrusted, trusted]}
promise: >
  {{if durability == "shipped"}}in the primary's memory; replication and snapshots are asynchronous
  {{else if durability == "none"}}written without fsync by the primary, and received by one replica
  {{else if confirm == "wait"}}synced by the primary, and received by one replica
  {{else}}synced by the primary and one replica; before Redis 7.2 the replica has only received it{{end}}
durable: durability == "hardened"
ordered: true
renewal: "{{if election_timeout < 1000}}{{election_timeout}}{{else}}1000{{end}}ms" # Sentinel's ping period
ports: [client, sentinel]
files: # Both servers rewrite their files to record the current primary.
  - path: redis.conf
    once: true
    text: |
      bind {{listen}}
      port {{client.port}}
      replica-announce-ip {{host}}
      protected-mode no
      {{if not first}}replicaof {{first.host}} {{first.client.port}}{{end}}
      {{if durability != "shipped"}}
      appendonly yes
      appendfsync {{if durability == "none"}}no{{else}}always{{end}}
      min-replicas-to-write 1
      min-replicas-max-lag 10
      {{end}}
  - path: sentinel.conf
    once: true
    text: |
      bind {{listen}}
      port {{sentinel.port}}
      sentinel announce-ip {{host}}
      protected-mode no
      sentinel monitor raftmark {{first.host}} {{first.client.port}} {{majority}}
      sentinel down-after-milliseconds raftmark {{election_timeout}}
      sentinel failover-timeout raftmark {{failover_timeout}}
      sentinel parallel-syncs raftmark 1
start: >
  redis-server redis.conf {{if nodes < 2}}{{fail "a Sentinel cluster needs at least 2 nodes"}}{{end}}
  {{if network != "trusted" and not version >= 7 and not listen matches '^(127[.]|::1$)'}}
  {{fail "before Redis 7, anyone who can reach its port can write files on this host; upgrade it, or add --set network=trusted"}}
  {{end}}
sidecars: [redis-sentinel sentinel.conf]
form: # A failover is possible only after each Sentinel knows all replicas and all other Sentinels.
  - for: each
    port: sentinel
    resp: INFO sentinel
    ok: field.master0 | match "sentinels=(\d+)" == nodes and field.master0 | match "slaves=(\d+)" == last.index
write:
  resp: SET {{key}} {{value}}
  then:
    - if: durability == "hardened" and confirm == "auto" and not version < 7.2
      resp: WAITAOF 1 1 0
      ok: json.0 == 1 and json.1 >= 1
    - if: durability == "none" or durability == "hardened" and version < 7.2 or durability == "hardened" and confirm == "wait"
      resp: WAIT 1 0
      ok: body >= 1
read: # WAIT fails on a replica. If it asks for one replica, it also fails on a primary that was replaced.
  resp: GET {{key}}
  then:
    - {if: durability == "shipped", resp: WAIT 0 100}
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
  follows: field.role == "slave" and field.master_link_status == "up"
ready: {port: sentinel, resp: INFO sentinel, ok: field.sentinel_tilt == 0} # in TILT mode, a Sentinel does not vote
disclose:
  features: keeps all data in memory, and offers data structures, transactions, scripts and expiry
