// Package child starts and supervises child processes.
//
// [Start] runs a server whose output goes to a log file, and reports how it exited:
//
//	p, err := child.Start(child.Spec{Program: "raftmark", Args: []string{"node", ...}, Log: "node.log"}, nil)
//	err = p.Signal(syscall.SIGKILL)
//	<-p.Done()
//	p.End() // the time, the exit status and the last log lines
//
// [StartWorker] runs a process that exchanges JSON lines with its parent. [Pipes] provides the raw streams.
//
// Each child has its own process group, so Ctrl-C reaches only the parent. Its standard input is a pipe that closes
// when the parent exits, so a child that watches the pipe never outlives its parent. That includes a child of
// [Start] that is paused with SIGSTOP.
package child
