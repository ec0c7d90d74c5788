version: 1
name: etcd
install: apt install etcd-server, or download a release from https://github.com/etcd-io/etcd/releases
server_version: etcd --version
vars:
  election_timeout: 1000
  durability: {default: hardened, one_of: [hardened, shipped, none]} # it ships hardened
  reads: {default: linearizable, one_of: [linearizable, serializable]}
  api: {default: grpc, one_of: [grpc, gateway]} # etcd's own client uses gRPC; the JSON gateway is slower
promise: '{{if durability == "none"}}written without fsync on{{else}}synced to the disks of{{end}} a majority'
durable: durability != "none"
renewal: "{{election_timeout | div 10}}ms"
ports: [client, peer]
# etcd keeps every revision, so a benchmark soon fills the default quota of 2 GiB. 8 GiB is its recommended maximum.
# etcd refuses to start if a setting is in both a flag and the environment, and a wrapper script may set either.
start: >
  etcd --name {{node}} --data-dir {{dir}}/data --log-level warn
  --listen-client-urls http://{{client.listen}} --advertise-client-urls http://{{client}}
  --listen-peer-urls http://{{peer.listen}} --initial-advertise-peer-urls http://{{peer}}
  --initial-cluster {{each ","}}{{node}}=http://{{peer}}{{end}}
  --election-timeout {{election_timeout}} --heartbeat-interval {{election_timeout | div 10}}
  {{if not has_env.ETCD_QUOTA_BACKEND_BYTES and not is_script.etcd}}--quota-backend-bytes 8589934592{{end}}
  {{if durability == "none"}}--unsafe-no-fsync{{end}}
descriptors: etcd
gateway: api == "gateway"
write:
  grpc: etcdserverpb.KV/Put
  http: POST /v3/kv/put
  body: '{"key": "{{key | base64}}", "value": "{{value | base64}}"}'
read:
  grpc: etcdserverpb.KV/Range
  http: POST /v3/kv/range
  body: '{"key": "{{key | base64}}"{{if reads == "serializable"}}, "serializable": true{{end}} }'
  value: json.kvs.0.value | unbase64
cas:
  grpc: etcdserverpb.KV/Txn
  http: POST /v3/kv/txn
  body: >
    {"compare": [{"key": "{{key | base64}}", "target": "VALUE", "value": "{{old | base64}}"}],
    "success": [{"request_put": {"key": "{{key | base64}}", "value": "{{value | base64}}"}}]}
  swapped: json.succeeded
# etcd returns these errors before it proposes a write, or in place of applying it. Timeouts and "server stopped" leave
# the outcome open. So does "database space exceeded": etcd applies a put that passes the quota, and then returns it.
definite: >
  json.message matches "^etcdserver: (no leader|too many requests|not capable|rpc not supported for learner)$" or
  json.message == "raft proposal dropped"
permanent: >
  json.message matches "^etcdserver: (request is too large|key is not provided|permission denied)$" or
  json.message matches "^etcdserver: (invalid auth token|user name is empty|revision of auth store is old)$" or
  json.message matches "^(auth: revision in header is old|grpc: received message larger than max)"
hints:
  - if: json.message contains "database space exceeded"
    text: "etcd's storage quota is full: compact and defragment, or raise --quota-backend-bytes"
  - if: json.message matches "request is too large|received message larger than max"
    text: use a smaller --payload, or raise etcd's --max-request-bytes
leader:
  grpc: etcdserverpb.Maintenance/Status
  http: POST /v3/maintenance/status
  body: "{}"
  leads: json.leader == json.header.member_id
  follows: json.leader
  caught_up: json.raftAppliedIndex >= leader.json.raftIndex
maintenance:
  compact: # discards all old revisions; with physical, the reply waits until they are deleted
    - grpc: etcdserverpb.Maintenance/Status
      http: POST /v3/maintenance/status
      body: "{}"
      capture: {revision: json.header.revision}
    - grpc: etcdserverpb.KV/Compact
      http: POST /v3/kv/compaction
      body: '{"revision": {{revision}}, "physical": true}'
      ok: status == 0 or status == 200 or json.code == 11 # out of range: no write since the last compaction
metrics:
  ping: OPTIONS /version # from 3.6, a GET waits for the backend's lock
  alarms: {post: /v3/maintenance/status, field: errors, requires: dbSize} # an empty list is omitted
  members: {post: /v3/cluster/member/list, field: members, name: peerURLs, started: name, learner: isLearner}
  tls_env: [ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY]
  quantities:
    log_fsync: {metric: etcd_disk_wal_fsync_duration_seconds, limit: 10ms, source: etcd's FAQ}
    state_commit: {metric: etcd_disk_backend_commit_duration_seconds, limit: 25ms, source: etcd's FAQ}
    peer_round_trip: {metric: etcd_network_peer_round_trip_time_seconds, limit: 50ms, source: OpenShift's etcd guide}
    has_leader: {metric: etcd_server_has_leader}
    is_leader: {metric: etcd_server_is_leader}
    is_learner: {metric: etcd_server_is_learner}
    leader_changes: {metric: etcd_server_leader_changes_seen_total}
    peers_connected: {metric: etcd_network_active_peers}
    send_failures: {metric: etcd_network_peer_sent_failures_total}
    writes: {metric: etcd_server_proposals_committed_total}
    pending_proposals: {metric: etcd_server_proposals_pending}
    commit_index: {metric: etcd_server_proposals_committed_total}
    applied_index: {metric: etcd_server_proposals_applied_total}
    bytes_sent: {metric: etcd_network_peer_sent_bytes_total}
    request_bytes: {metric: etcd_network_client_grpc_received_bytes_total}
    cpu: {metric: process_cpu_seconds_total}
    gc: {metric: go_gc_duration_seconds}
    db_size: {metric: etcd_mvcc_db_total_size_in_bytes, limit: 95%, source: etcd's alert etcdDatabaseQuotaLowSpace}
    db_quota: {metric: etcd_server_quota_backend_bytes}
    requests:
      metric: grpc_server_handled_total
      labels: {grpc_service: etcdserverpb.(KV|Lease), grpc_type: unary}
    failed_requests: # the codes of etcd's alert etcdHighNumberOfFailedGRPCRequests
      metric: grpc_server_handled_total
      labels:
        grpc_service: etcdserverpb.(KV|Lease)
        grpc_type: unary
        grpc_code: Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded
    slow_requests: {metric: etcd_server_slow_(apply|read_indexes)_total}
    request_time: # older versions have only the second metric, and only with --metrics extensive
      metric: etcd_server_request_duration_seconds|grpc_server_handling_seconds
      labels: {type: (Put|Range|DeleteRange|.*Txn)?, grpc_method: (Put|Range|DeleteRange|Txn)?}
    defrag_time: {metric: etcd_disk_backend_defrag_duration_seconds}
    defrag_running: {metric: etcd_disk_defrag_inflight}
    watch_events: {metric: etcd_debugging_mvcc_events_total}
    revision: {metric: etcd_debugging_mvcc_current_revision}
    expired_leases: {metric: etcd_debugging_server_lease_expired_total}
  advice:
    alarm: >-
      For NOSPACE, run etcdctl compact and etcdctl defrag, or raise --quota-backend-bytes. Then run etcdctl alarm disarm:
      the alarm does not end by itself. For CORRUPT, replace the member first.
    diverged: >-
      Check the targets, and confirm with etcdctl endpoint status and endpoint hashkv. Keep clients away from the member,
      and save each member's data before you replace one.
    disk: >-
      Look for other users of the disk (iostat -x and pidstat -d on Linux, fs_usage on macOS).
      etcd's FAQ recommends a dedicated or a faster disk.
    link-delay: >-
      Measure the round trip between the members with ping, because etcd's own probes can report twice as much.
      If the distance is intended, put the leader near a majority (etcdctl move-leader).
      etcd's tuning guide recommends a --heartbeat-interval of about one round trip.
    large-values: >-
      etcd is designed for small values, and large ones delay other requests. Store the data elsewhere and a reference
      in etcd. --max-request-bytes enforces a maximum.
    db-size: >-
      Run etcdctl compact, then etcdctl defrag on one member at a time, or raise --quota-backend-bytes. If writes are
      already rejected, finish with etcdctl alarm disarm.
disclose:
  features: >
    keeps every revision of a key, commits its B+ tree at least every 100 ms under writes, and offers watches,
    transactions, leases and range reads
