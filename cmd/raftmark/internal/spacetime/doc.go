// Package spacetime builds space-time diagrams from the recorded roles and messages of a script or a simulated run.
// The diagram of a script also shows the logs. [Builtin] returns the scripts of raft/testdata by name.
//
//	rafttest.RunScript, sim.Run ──► chronicle.Record ──► Script, Seed ──► plot.SpaceTime
package spacetime
