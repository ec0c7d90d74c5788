version: 1
name: patroni
title: PostgreSQL under Patroni
install: apt install patroni postgresql etcd-server, and make build-peers in a clone of raftmark, with its directory bin on PATH
requires: [patroni, python3]
# Debian keeps PostgreSQL's programs outside PATH. The version looks like 4.0.7+postgresql-17.6.
server_version:
  - sh
  - -c
  - |
    PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | sort -V | tail -n 1)
    postgres=$(postgres --version) && set -- $postgres && echo "$(patroni --version)+postgresql-$3"
vars: # There is no election_timeout: Patroni's minimum is 20 s, which shortest selects.
  timeouts: {default: shipped, one_of: [shipped, shortest]}
  # shipped replicates asynchronously. none is hardened without fsync.
  durability: {default: hardened, one_of: [hardened, shipped, none]}
  # etcd has no password, and its clients can make PostgreSQL run programs. So it leaves loopback only by consent.
  network: {default: untrusted, one_of: [untrusted, trusted]}
promise: >
  {{if durability == "hardened"}}synced to the disks of the primary and one synchronous standby
  {{else if durability == "shipped"}}synced to the primary's disk; replication is asynchronous
  {{else}}written without fsync by the primary and one synchronous standby{{end}}
durable: durability == "hardened"
renewal: '{{if timeouts == "shortest"}}1s{{else}}10s{{end}}' # loop_wait
ports: [client, api, etcd, etcd_peer]
user: postgres # PostgreSQL refuses to run as root
files:
  - path: patroni.yml
    text: |
      scope: raftmark
      name: {{node}}
      restapi: {listen: "{{api.listen}}", connect_address: "{{api}}"}
      etcd3: {hosts: [{{each ", "}}"{{etcd}}"{{end}}]}
      bootstrap:
        dcs:
          ttl: {{if timeouts == "shortest"}}20{{else}}30{{end}}
          loop_wait: {{if timeouts == "shortest"}}1{{else}}10{{end}}
          retry_timeout: {{if timeouts == "shortest"}}3{{else}}10{{end}}
          synchronous_mode: {{if durability == "shipped"}}false{{else}}true{{end}}
          synchronous_mode_strict: {{if durability == "shipped"}}false{{else}}true{{end}}
          postgresql: {use_pg_rewind: true} # a former primary then rejoins by itself
        initdb: [encoding: UTF8, locale: C, data-checksums]
        post_bootstrap: psql --set ON_ERROR_STOP=1 --file schema.sql
      postgresql:
        listen: "{{client.listen}}"
        connect_address: "{{client}}"
        callbacks: {on_start: python3 move_etcd_leader.py, on_role_change: python3 move_etcd_leader.py}
        parameters:
          unix_socket_directories: ""
          min_dynamic_shared_memory: 8MB # otherwise, a killed server leaves its statistics in /dev/shm
          fsync: "{{if durability == "none"}}off{{else}}on{{end}}"
        pg_hba:
          - host postgres raftmark all trust
          - host all all all scram-sha-256
          - host replication all all scram-sha-256
  - path: schema.sql
    text: |
      CREATE ROLE raftmark LOGIN;
      GRANT pg_read_all_stats TO raftmark;
      CREATE TABLE raftmark (key text PRIMARY KEY, value bytea NOT NULL);
      ALTER TABLE raftmark OWNER TO raftmark;
  # A new leader of etcd renews all leases. If etcd's leader failed with the primary, the primary's lock would thus last
  # longer than with etcd on other hosts. So a new primary moves etcd's leadership away from its node.
  - path: move_etcd_leader.py
    text: |
      import json, sys, urllib.request

      def post(address, method, **body):
          direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
          return json.load(direct.open(f"http://{address}/v3/maintenance/{method}", json.dumps(body).encode(), 2))

      own = post("{{etcd}}", "status")
      if sys.argv[2] in ("master", "primary") and own["leader"] == own["header"]["member_id"]:
          for other in [{{others ", "}}"{{etcd}}"{{end}}]:
              try:
                  post("{{etcd}}", "transfer-leadership", targetID=post(other, "status")["header"]["member_id"])
                  break
              except OSError:
                  continue  # that member is down
  - path: start.sh
    text: |
      PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | sort -V | tail -n 1)
      read -r shared <shared_key
      export HOME="$PWD" PATRONI_POSTGRESQL_DATA_DIR="$PWD/data" PATRONI_POSTGRESQL_PGPASS="$PWD/pgpass"
      export PATRONI_SUPERUSER_USERNAME=postgres PATRONI_SUPERUSER_PASSWORD="$shared"
      export PATRONI_REPLICATION_USERNAME=replicator PATRONI_REPLICATION_PASSWORD="$shared"
      export PATRONI_RESTAPI_USERNAME=patroni PATRONI_RESTAPI_PASSWORD="$shared"
      exec patroni patroni.yml
# A superuser can run programs, so it gets a random key, which the first node draws. The load's role has no privileges.
init:
  - [sh, -c, 'umask 077; echo "${1:-$(od -An -N16 -tx1 /dev/urandom | tr -d " ")}" >shared_key', sh,
    "{{if not first or not first_start}}{{shared_key}}{{end}}"]
after_start:
  - {if: first and first_start, run: "cat {{dir}}/shared_key", capture: {shared_key: body | trim}}
# A shutdown stops the last process first, so Patroni can still release its lock.
start: >
  etcd --name {{node}} --data-dir {{dir}}/etcd --log-level warn
  --listen-client-urls http://{{etcd.listen}} --advertise-client-urls http://{{etcd}}
  --listen-peer-urls http://{{etcd_peer.listen}} --initial-advertise-peer-urls http://{{etcd_peer}}
  --initial-cluster {{each ","}}{{node}}=http://{{etcd_peer}}{{end}}
  {{if nodes < 2 and durability != "shipped"}}{{fail "synchronous replication needs at least 2 nodes"}}{{end}}
  {{if network != "trusted" and not listen matches '^(127[.]|::1$)'}}
  {{fail "anyone who can reach etcd's port can run programs on this host; to accept that, add --set network=trusted"}}
  {{end}}
sidecars: [sh start.sh]
client: raftmark-peers client postgres --user raftmark
cas: {message: cas}
leader: {message: role, leads: json.value == "primary", follows: json.value == "streaming"}
# In synchronous mode, Patroni promotes only a standby that it has recorded. Polling its own API would slow the node down.
ready:
  port: etcd
  http: POST /v3/kv/range
  body: '{"key": "L3NlcnZpY2UvcmFmdG1hcmsvc3luYw==", "serializable": true}' # /service/raftmark/sync
  ok: durability == "shipped" or json.kvs.0.value | unbase64 matches 'sync_standby":\s*"'
disclose:
  features: >
    is a relational database with SQL, transactions and indexes, whose failover is designed to tolerate stalls of several
    seconds
