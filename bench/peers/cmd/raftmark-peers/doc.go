// Command raftmark-peers compares other Raft libraries with raftmark and with a baseline log without Raft. All of them
// run under the same driver, and the report has the same format as that of raftmark bench.
//
//	raftmark-peers [--proposers 1,8,64,256,1024] [--payload 128B,1KiB] [--runs 3] [--duration 1s] [--trials 10] [-o DIR]
//
// Successive runs visit the systems in alternating order. For each system, a run measures a closed loop, an open loop
// at 5,000/s and 20,000/s, and the outage after the leader stops abruptly. The exit codes are 0 ok, 1 run error, 2
// usage error, and 5 invalid or overloaded.
//
// The load command is the equivalent of "raftmark load" for a running etcd cluster:
//
//	$ raftmark-peers load --etcd 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 -r 5000/s -d 10s
//
// The hidden command client runs the client processes of system files; see package clients. The league command prints a
// stored league; see package league.
package main
