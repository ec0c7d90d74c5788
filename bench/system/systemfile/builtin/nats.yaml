version: 1
name: nats
title: NATS JetStream
install: go install github.com/nats-io/nats-server/v2@latest, with Go's bin directory on PATH
server_version: nats-server --version
vars: # There is no election_timeout: NATS has a fixed one of 4 to 9 s.
  durability: {default: hardened, one_of: [hardened, shipped, none]}
promise: >
  {{if durability == "hardened"}}synced to the disks of a majority
  {{else if durability == "shipped"}}written on a majority, and synced within 2 minutes
  {{else}}written without fsync on a majority{{end}}
durable: durability == "hardened"
renewal: 1s
ports: [client, monitor, route]
files:
  - path: nats.conf
    text: |
      server_name: {{node}}
      listen: "{{client.listen}}"
      client_advertise: "{{client}}"
      http: "{{monitor.listen}}"
      cluster {
        name: raftmark
        listen: "{{route.listen}}"
        advertise: "{{route}}"
        routes: [{{each ", "}}"nats://{{route}}"{{end}}]
      }
      jetstream {
        store_dir: "data"
        {{if durability != "shipped" and version < 2.10}}
        {{fail "this version cannot set sync_interval: install NATS 2.10 or later, or use -L durability=shipped"}}
        {{end}}
        {{if durability == "hardened"}}sync_interval: always{{else if durability == "none"}}sync_interval: "24h"{{end}}
      }
start: nats-server -c nats.conf
client: "{{raftmark}} nats-client"
form: [{message: create_bucket}]
leader: # The leader of the bucket's stream. A server that has just started names itself, but no replicas.
  port: monitor
  http: GET /jsz?acc=$G&streams=true
  leads: >
    json.account_details.0.stream_detail.name=KV_raftmark.cluster.leader == node and
    json.account_details.0.stream_detail.name=KV_raftmark.cluster.replicas.0
  follows: >
    json.account_details.0.stream_detail.name=KV_raftmark.cluster.leader and
    json.account_details.0.stream_detail.name=KV_raftmark.cluster.replicas.0
ready: {port: monitor, http: GET /healthz}
space: {port: monitor, http: GET /jsz, used: json.storage, limit: json.config.max_storage}
disclose:
  features: is a message broker whose key-value store offers revisions, watches and expiry
