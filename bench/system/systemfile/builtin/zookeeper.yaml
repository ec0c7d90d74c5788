version: 1
name: zookeeper
title: ZooKeeper
install: apt install zookeeper, and make build-peers in a clone of raftmark, with its directory bin on PATH
server_version: java -cp {{classpath}} org.apache.zookeeper.version.VersionInfoMain
vars:
  election_timeout: 4000 # tickTime times syncLimit, as in the example of the administrator's guide
  durability: {default: hardened, one_of: [hardened, shipped, none]} # it ships hardened
  classpath: /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar # Debian's; for a release, DIR/lib/*
promise: '{{if durability == "none"}}written without fsync on{{else}}synced to the disks of{{end}} a majority'
durable: durability != "none"
renewal: "{{election_timeout | div 4}}ms" # the leader pings twice per tick
ports: [client, quorum, election]
files:
  - {path: data/myid, text: "{{id}}"}
  # The limits of a join and of a session count ticks. They must not shrink below 10 s with a short timeout.
  - path: zoo.cfg
    text: |
      tickTime={{election_timeout | div 2}}
      syncLimit=2
      initLimit={{if election_timeout < 1000}}200{{else if election_timeout < 4000}}20{{else}}5{{end}}
      minSessionTimeout=4000
      maxSessionTimeout=40000
      dataDir=./data
      clientPortAddress={{listen}}
      clientPort={{client.port}}
      admin.enableServer=false
      {{if durability == "none"}}forceSync=no{{end}}
      server.{{id}}={{listen}}:{{quorum.port}}:{{election.port}}
      {{others}}server.{{id}}={{host}}:{{quorum.port}}:{{election.port}}
      {{end}}
# Without PerfDisableSharedMem, a killed JVM leaves a file in /tmp.
start: >
  java -XX:+PerfDisableSharedMem -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -Dorg.slf4j.simpleLogger.showDateTime=true
  -cp {{classpath}} org.apache.zookeeper.server.quorum.QuorumPeerMain ./zoo.cfg
client: raftmark-peers client zookeeper
cas: {message: cas}
form: [{for: each, message: warm_up}] # until the JVM has compiled the write path, it is far slower than in production
leader: {message: role, leads: json.value == "leader", follows: json.value == "follower"}
disclose:
  features: keeps all data in memory, and offers a tree of keys with versions, watches, sessions and transactions
