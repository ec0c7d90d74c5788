package hostwatch

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/poll"
)

// reportSuspension is the argument that makes the test binary call printSuspension.
const reportSuspension = "report-suspension"

// printSuspension watches this process until its input is closed, and prints the codes of the findings.
func printSuspension() {
	suspension := WatchSuspension()
	fmt.Println("watching")
	_, _ = io.Copy(io.Discard, os.Stdin)
	for _, f := range suspension.Stop(1) {
		fmt.Println(f.Code)
	}
}

// The input ends while the process is stopped, so its measurement ends as soon as it continues.
func TestStoppedProcessReportsItsSuspension(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], reportSuspension)
	in, _ := cmd.StdinPipe()
	pipe, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	out := bufio.NewReader(pipe)
	_, _ = out.ReadString('\n')

	_ = cmd.Process.Signal(syscall.SIGSTOP)
	poll.Until(t, "the process is stopped", func() bool {
		process, _ := procfs.NewProc(cmd.Process.Pid)
		stat, _ := process.Stat()
		return stat.State == "T"
	})
	_ = in.Close()
	time.Sleep(2 * longPause)
	_ = cmd.Process.Signal(syscall.SIGCONT)

	got, _ := io.ReadAll(out)
	if err := cmd.Wait(); err != nil || strings.TrimSpace(string(got)) != finding.Suspended {
		t.Errorf("got the findings %q and error %v, want %q", got, err, finding.Suspended)
	}
}

func TestGapOrSignalAloneIsNoSuspension(t *testing.T) {
	for name, c := range map[string]struct {
		gap       time.Duration
		continued bool
	}{
		"busy host":        {gap: time.Minute},
		"closing terminal": {gap: suspensionTick, continued: true},
	} {
		s := &Suspension{
			continued:  make(chan os.Signal, 1),
			stop:       make(chan struct{}),
			longestGap: make(chan gap, 1),
		}
		s.longestGap <- gap{length: c.gap}
		if c.continued {
			s.continued <- syscall.SIGCONT
		}

		if found := s.Stop(1); len(found) > 0 {
			t.Errorf("%s: got %v, want no finding", name, found)
		}
	}
}
