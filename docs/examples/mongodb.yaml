# A MongoDB replica set, through a client process. Needs mongod, and PyMongo 3.11 or later for python3.
version: 1
name: mongodb
server_version: mongod --version
promise: in the journals of a majority (w=majority, j=true)
# MongoDB's own defaults are an election timeout of 10 s and a heartbeat of 2 s.
vars: {election_timeout: 1000}
renewal: "{{election_timeout | div 5}}ms"
start: >
  mongod --replSet rs --dbpath {{dir}} --bind_ip {{host}} --port {{client.port}}
  --nounixsocket --wiredTigerCacheSizeGB 0.25
client: python3 {{here}}/mongodb_client.py {{election_timeout}} {{each ","}}{{client}}{{end}}
form: [{message: initiate}]
leader: {message: status, leads: json.state == "PRIMARY", follows: json.state == "SECONDARY"}
