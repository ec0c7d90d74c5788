package child

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"

	"github.com/raftmark/raftmark/bench/host/program"
)

// Pipes starts a process in its own process group, so that Ctrl-C reaches only the parent, and returns its standard
// input and output. The output remains readable after the process exits.
//
// It does not use [exec.Cmd.StdoutPipe], because Wait would close that pipe during a read.
func Pipes(cmd *exec.Cmd) (in io.WriteCloser, out *os.File, err error) {
	if cmd.SysProcAttr == nil || !cmd.SysProcAttr.Setsid { // a new session is also a new process group
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	}
	if in, err = cmd.StdinPipe(); err != nil {
		return nil, nil, err
	}

	out, theirs, err := os.Pipe()
	if err != nil {
		return nil, nil, errors.Join(err, in.Close(), cmd.Stdin.(io.Closer).Close())
	}
	cmd.Stdout = theirs
	err = program.Pin(cmd).Start()
	_ = theirs.Close() // the child has its own copy
	if err != nil {
		return nil, nil, errors.Join(err, out.Close())
	}

	return in, out, nil
}

// OwnSession makes cmd start in a new session.
func OwnSession(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} }
