package cluster

import (
	"errors"
	"path"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/internal/program"
)

// life is a process, and whether its end was ordered.
type incarnation struct {
	child.Running
	exitRequested atomic.Bool
}

// running reports whether there is a process.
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

// run starts the process of a node, where the node stands.
func (c *Cluster) run(n *Node) (child.Running, error) {
	config, log, m := n.configFile, n.logFile, c.options.machines()
	if m != nil {
		config, log = path.Join(m.Folder(n.id), configName), path.Join(m.Folder(n.id), logName)
	}
	spec := child.Spec{
		Program: c.binary, Log: log, Niceness: c.options.Niceness, Env: c.options.Env,
		Args: append([]string{"node", "--config", config, program.ExitWithParent}, c.options.Extra...),
	}
	if m != nil {
		return m.Run(n.id, spec)
	}
	return child.Start(spec, c.options.starter(n.id))
}

// addressInUse reports whether a node exited because another program has one of its ports. It has to match the errno's
// text: a node reports only an exit code, which all run errors share, and its log. The node may be an earlier release,
// and the text is the same on Linux and macOS.
func addressInUse(err error) bool {
	var end child.End
	return errors.As(err, &end) && strings.Contains(end.Tail, syscall.EADDRINUSE.Error())
}

// refused reports whether err is the end of a node that refused its configuration or its data folder.
func refused(err error) bool {
	var end child.End
	return errors.As(err, &end) && end.Code == usageExitCode
}

// usageExitCode is how the program says that its caller is at fault.
const usageExitCode = 2
