# A raftmark system file. It runs commands, as a Makefile does. Reference: docs/reference/system-files.md
# Edit it, then run:  raftmark system check FILE  and  raftmark bench quick --system FILE
version: 1
name: myserver
# server_version: myserver --version
# promise: synced to the disks of a majority
# durable: true

# Each variable is a placeholder and an axis: raftmark bench --system FILE -L election_timeout=150,1000
vars: {election_timeout: 1000}

# raftmark picks free ports for each of the 3 nodes. {{client}} is host:port, and {{client.port}} is the number.
ports: [client, peer]

# The command runs in the foreground, in the node's directory, without a shell.
start: >
  myserver --id {{id}} --data {{dir}}/data --listen {{client}} --raft {{peer}}
  --members {{each ","}}{{id}}={{peer}}{{end}} --election-timeout {{election_timeout}}

# Configuration files, and requests that form the cluster after its first start:
# files: [{path: server.conf, text: "listen = {{client}}"}]
# form: [{for: others, to: first, http: POST /join, body: '{"address": "{{peer}}"}'}]

# With --hosts, the hosts get each file that is written as {{here}}/FILE. List any other files and directories:
# copy: [lib, conf/server.pem]

# A read must return the last acknowledged write. If the server reports errors with HTTP 200, add a condition to both:
#   ok: not json.error
write: {http: "PUT /kv/{{key | url}}", body: "{{value}}"}
read: {http: "GET /kv/{{key | url}}"}
# For the Redis protocol:
#   write: {resp: "SET {{key}} {{value}}"}
#   read: {resp: "GET {{key}}"}
# For gRPC, with the output of protoc --include_imports --descriptor_set_out=kv.binpb kv.proto:
#   descriptors: kv.binpb
#   write: {grpc: kv.Store/Put, body: '{"key": "{{key}}", "value": "{{value}}"}'}
#   read: {grpc: kv.Store/Get, body: '{"key": "{{key}}"}', value: json.value, missing: status == 5}
# For any other protocol, replace write and read with a client process:
#   client: python3 {{here}}/client.py
#   cas: {message: cas} # if the client implements compare-and-set

# Replies that guarantee that a write was not applied. raftmark retries those writes on another node.
# definite: status == 307

# Without this key, raftmark cannot kill the leader, so a benchmark needs --no-faults.
leader: {http: GET /status, leads: json.state == "leader", follows: json.state == "follower"}

# tls: {ca: ca.pem, cert: client.pem, key: client-key.pem}
# credentials: {user: bench, password_env: MYSERVER_PASSWORD}
