# Consul, with a mapping of its metrics for raftmark explain. The names are those of Consul 1.7. Needs consul on PATH.
version: 1
name: consul
title: Consul
install: download a release from https://releases.hashicorp.com/consul
server_version: consul version
promise: synced to the disks of a majority
durable: true
renewal: 100ms
ports: [client, peer, gossip]
files:
  - path: consul.hcl
    text: |
      performance { raft_multiplier = 1 }
      ports { http = {{client.port}}, server = {{peer.port}}, serf_lan = {{gossip.port}}, serf_wan = -1, dns = -1 }
      limits { http_max_conns_per_client = 10000 }
      disable_update_check = true
      telemetry { prometheus_retention_time = "1h", disable_hostname = true }
start: >
  consul agent -server -node {{node}} -config-file consul.hcl -data-dir {{dir}}/data -log-level warn
  -bind {{host}} -client {{host}} -bootstrap-expect {{nodes}} -retry-interval 1s
  {{others " "}}-retry-join {{gossip}}{{end}}
write: {http: "PUT /v1/kv/{{key}}", body: "{{value}}", ok: body contains "true"}
read: {http: 'GET /v1/kv/{{key}}?raw&consistent'}
leader:
  http: GET /v1/agent/self
  leads: json.Stats.raft.state == "Leader"
  follows: json.Stats.raft.state == "Follower" and json.Stats.consul.leader_addr
  caught_up: json.Stats.raft.applied_index >= leader.json.Stats.raft.commit_index
metrics:
  path: /v1/agent/metrics?format=prometheus
  ping: /
  quantities: # The times are summaries, so only their means are used. Without a limit, raftmark's default applies.
    log_fsync: {metric: consul_raft_(leader_dispatchLog|rpc_appendEntries_storeLogs), unit: ms}
    peer_round_trip: {metric: consul_raft_replication_heartbeat.*, unit: ms}
    leader_changes: {metric: consul_raft_state_leader}
    writes: {metric: consul_raft_apply}
    cpu: {metric: process_cpu_seconds_total}
    gc: {metric: go_gc_duration_seconds}
  advice:
    election: Read the old leader's log. If it was only slow, raise performance.raft_multiplier.
