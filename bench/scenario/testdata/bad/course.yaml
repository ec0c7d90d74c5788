name: bad
nodes: 1
log: mem
raft: {snapshot_log_entries: -4}
faults:
  - {kind: noop}
course:
  kind: journey
  after: 1ms
  backlog: {entries: 0, clients: 0, payload: 1B, keys: 0}
