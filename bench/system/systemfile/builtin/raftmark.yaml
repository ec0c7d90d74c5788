version: 1
name: raftmark
install: put raftmark next to this program or on PATH
server_version: "{{raftmark}} version"
vars:
  election_timeout: 150
  durability: {default: hardened, one_of: [hardened, shipped, none]} # it ships hardened
  disconnect_hints: {default: "true", one_of: ["true", "false"]}
  round_trips: {default: 1, one_of: [1, 2]} # 2 adds a PING to each write, as Redis adds WAITAOF
promise: '{{if durability == "none"}}written without fsync on{{else}}synced to the disks of{{end}} a majority'
durable: durability != "none"
ordered: true
renewal: "{{if election_timeout == 150}}50{{else}}{{election_timeout | div 10}}{{end}}ms"
ports: [client, peer, admin]
# The limit on connections allows for --conns per-client.
start: >
  {{raftmark}} node --id {{id}} --data-dir {{dir}}/data
  {{each " "}}--peer {{id}}={{peer}}/{{client}}/{{admin}}{{end}}
  {{if election_timeout != 150}}--election-min {{election_timeout}}ms --heartbeat {{election_timeout | div 10}}ms{{end}}
  --set client.connections_max=20000 --set raft.disconnect_hints={{disconnect_hints}}
  {{if durability == "none"}}--set sync=none{{end}}
  {{if host != "127.0.0.1"}}--insecure{{end}}
  {{if host != listen}}
  --set peer_listen={{peer.listen}} --set client_listen={{client.listen}} --set admin_listen={{admin.listen}}
  {{end}}
write: {resp: "SET {{key}} {{value}}", then: [{if: round_trips == 2, resp: PING}]}
read: {resp: "GET {{key}}"}
cas: {resp: "CAS {{key}} {{old}} {{value}}", swapped: body == 1}
definite: error and not error matches "^UNKNOWN"
leader: {resp: INFO raft replication, leads: field.ready and body contains "role:master", follows: field.ready}
disclose:
  features: keeps only the latest value of a key, and has no revisions, watches, transactions, expiry or range reads
  flush_bytes: 32MiB # a quarter of state_cache_bytes
  entry_bytes: 48 # the header of a record, and its place in the list of a flush
  tuning:
    - >
      sets GOMAXPROCS to 1 and holds requests for up to 4 ms to enlarge its batches, if its nodes use loopback
      addresses on a host with no more CPUs than nodes (setting GOMAXPROCS in the environment turns both off)
    - raises its timer slack to 500 µs on Linux if its nodes use loopback addresses, so the Go runtime wakes less often
    - fills 64 MiB of log files before it serves, which makes fsync faster
    - applies writes to a 128 MiB write-back cache, which also serves reads, and replays its log after a crash
    - replies once any majority has synced a write, even if the leader's own fsync is still in progress
    - sends a new commit index only with the next append or heartbeat, and lets followers apply small batches every 5 ms
    - was optimized with this benchmark, and with loads like this one
