// Package agent performs a benchmark's operations on a remote host. It starts, signals and waits for nodes, reads and
// writes their files, reads the host's clock, and connects to its ports. For the nodes of a system file, it serves
// the operations of package nodehost, and relays the requests of package supervisor.
//
//	raftmark bench                      ssh -T HOST │ kubectl exec -i POD │ a pipe
//	  Reach ──► Client ═══════════════ standard input and output ═══════════════ Serve ──► processes, files, ports
//	            one stream per call: {"do": "read", "with": {...}}\n ──►  ◄── {"answer": ...}\n, then bytes
//
// Example:
//
//	c, err := agent.Reach(ctx, agent.Host{Name: "vm1"}, agent.Options{Program: path})
//	defer c.Close()
//	p, err := c.Start(child.Spec{Args: []string{"node", ...}, Log: c.Hello().Dir + "/node.log"})
//
// The agent has no listening port of its own, and has the permissions of the ssh or kubectl session. Over ssh, the
// executable is uploaded once and cached under its hash in the user's cache directory.
//
// # Invariants
//
//  1. When its input closes, an agent terminates its processes and removes its files, unless told to keep them.
//     It never keeps the copies of the user's files.
//  2. The file requests reach only the session's directory. The commands of a system file have no such limit.
//  3. A [Client] converts remote timestamps to this process's clock, and gives a bound for the error.
//  4. A port that an agent has handed out stays reserved against other benchmarks until that agent exits.
package agent
