package child

import (
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"
)

func TestPipesKeepsOwnSession(t *testing.T) {
	cmd := exec.Command("cat")
	OwnSession(cmd)
	in, out, err := Pipes(cmd)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _, _ = in.Close(), cmd.Wait(), out.Close() }()
	if session, err := unix.Getsid(cmd.Process.Pid); err != nil || session != cmd.Process.Pid {
		t.Errorf("got session %d and error %v, want session %d", session, err, cmd.Process.Pid)
	}
}
