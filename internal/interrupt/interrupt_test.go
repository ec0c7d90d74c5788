package interrupt

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
)

// childEnvVar makes this test binary act as the program under test.
const childEnvVar = "RAFTMARK_TEST_INTERRUPT"

func TestMain(m *testing.M) {
	if os.Getenv(childEnvVar) == "" {
		os.Exit(m.Run())
	}
	ctx, stop := Context(context.Background())
	defer stop()
	OutlivePipes()
	_, _ = os.Stdout.WriteString("ready\n")
	<-ctx.Done()
	_, err := os.Stdout.WriteString("write to a closed pipe\n")
	if !errors.Is(err, syscall.EPIPE) {
		os.Exit(3)
	}
	_ = syscall.Kill(os.Getpid(), syscall.SIGHUP) // a shell sends SIGHUP to its jobs when the terminal closes
	os.Exit(7)
}

// A program must complete its graceful shutdown (exit code 7 in TestMain) even if its stdout pipe is closed and it then
// receives SIGHUP.
func TestGracefulShutdownSurvivesClosedPipeAndSIGHUP(t *testing.T) {
	for _, sig := range []syscall.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM} {
		if signal.Ignored(sig) { // for example, under nohup
			t.Logf("skipping %v, which this process ignores", sig)
			continue
		}

		program := exec.Command(os.Args[0])
		program.Env = append(os.Environ(), childEnvVar+"=1")
		stdout, err := program.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := program.Start(); err != nil {
			t.Fatal(err)
		}

		output := make([]byte, 16)
		if n, err := stdout.Read(output); err != nil || !strings.HasPrefix(string(output[:n]), "ready") {
			t.Fatalf("got output %q and error %v, want \"ready\"", output[:n], err)
		}

		_ = stdout.Close()
		if err := program.Process.Signal(sig); err != nil {
			t.Fatal(err)
		}

		_ = program.Wait()
		if got := program.ProcessState.ExitCode(); got != 7 {
			t.Errorf("signal %v: got exit code %d (%v), want 7", sig, got, program.ProcessState)
		}
	}
}
