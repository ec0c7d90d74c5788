version: 1
name: raftmark
install: put raftmark next to this program or on PATH
server_version: "{{raftmark}} version"
vars:
  election_timeout: 150
  durability: {default: hardened, one_of: [hardened, shipped, none]} # it ships hardened
  round_trips: {default: 1, one_of: [1, 2]} # 2 adds a PING to each write, as Redis adds WAITAOF
promise: '{{if durability == "none"}}written without fsync on{{else}}synced to the disks of{{end}} a majority'
durable: durability != "none"
ordered: true
renewal: "{{if election_timeout == 150}}50{{else}}{{election_timeout | div 10}}{{end}}ms"
ports: [client, peer, admin]
start: >
  {{raftmark}} node --id {{id}} --data {{dir}}/data
  {{each " "}}--peer {{id}}={{peer}}/{{client}}/{{admin}}{{end}}
  {{if election_timeout != 150}}--election-min {{election_timeout}}ms --heartbeat {{election_timeout | div 10}}ms{{end}}
  {{if durability == "none"}}--set sync=none{{end}}
  {{if host != "127.0.0.1"}}--insecure{{end}}
write: {resp: "SET {{key}} {{value}}", then: [{if: round_trips == 2, resp: PING}]}
read: {resp: "GET {{key}}"}
cas: {resp: "CAS {{key}} {{old}} {{value}}", swapped: body == 1}
definite: error and not error matches "^UNKNOWN"
leader: {resp: INFO raft replication, leads: field.ready and body contains "role:master", follows: field.ready}
