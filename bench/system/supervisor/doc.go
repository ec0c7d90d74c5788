// Package supervisor runs all processes of one server node, and kills, shuts down or pauses them together.
//
//	testbed ──Start, Kill, Stop, Pause──► supervisor process ──► the server's processes ──► their children
//
// Example:
//
//	n, err := supervisor.Start(supervisor.Options{Commands: commands, Log: "node1.log"})
//	err = n.Kill()  // all processes have exited when it returns
//	err = n.Close()
//
// A program that calls Start must call [Main] from its subcommand [program.Keep]. On a remote host, the agent
// relays the same requests to a supervisor process there; see [StartWorker].
//
// Some servers start daemons, such as PostgreSQL under Patroni and Erlang's port mapper. The supervisor is a subreaper,
// so all processes of a node remain its descendants. It kills them when its input closes, even if its parent was
// killed.
//
// The package requires Linux.
package supervisor
