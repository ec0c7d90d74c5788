package cluster

import (
	"errors"
	"path"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

// incarnation is one process of a node, and records whether its exit was requested.
type incarnation struct {
	child.Running
	exitRequested atomic.Bool
}

// running reports whether the process has started and not yet exited.
func (l *incarnation) running() bool {
	if l == nil {
		return false
	}
	select {
	case <-l.Done():
		return false
	default:
		return true
	}
}

// run starts a node's process on the node's host.
func (c *Cluster) run(n *Node) (child.Running, error) {
	config, log, m := n.configFile, n.logFile, c.options.machines()
	if m != nil {
		config, log = path.Join(m.Folder(n.id), configName), path.Join(m.Folder(n.id), logName)
	}

	spec := child.Spec{
		Program: c.binary,
		Log:     log,
		Env:     c.options.Env,
		Args:    []string{"node", "--config", config, program.ExitWithParent},
	}

	if m != nil {
		return m.Run(n.id, spec)
	}
	return child.Start(spec, c.options.starter(n.id))
}

// addressInUse reports whether a node's port was reserved, or the node exited because it was in use. It searches the
// node's log for the text of EADDRINUSE, because all runtime errors share one exit code. The text is the same on Linux
// and macOS, and in nodes from earlier releases.
func addressInUse(err error) bool {
	end, _ := errors.AsType[child.End](err)
	return errors.Is(err, syscall.EADDRINUSE) || strings.Contains(end.Tail, syscall.EADDRINUSE.Error())
}

// refused reports whether err means that a node exited because it rejected its configuration or data directory.
func refused(err error) bool {
	var end child.End
	return errors.As(err, &end) && end.Code == usageExitCode
}

// usageExitCode is the program's exit code for a usage error.
const usageExitCode = 2
