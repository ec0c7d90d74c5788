package agent

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/script"
)

// fakeSSH returns a fake ssh that runs the remote command in a local shell, after the given login commands.
func fakeSSH(loginCommands string) string {
	return `sh -c 'shift $(($# - 1)); ` + loginCommands + ` exec sh -c "$1"' ssh`
}

// wrapperScript returns a wrapper script for this binary, which is quick to upload.
func wrapperScript(t *testing.T) string {
	t.Helper()
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(t.TempDir(), "raftmark")
	script.Write(t, name, "exec '"+executable+`' "$@"`)
	return name
}

// The program is uploaded only on the first connection to a host, even if the login shell prints a banner.
func TestProgramIsUploadedOnce(t *testing.T) {
	need.FullSuite(t)
	program := wrapperScript(t)
	hash, err := checksum.File(program)
	if err != nil {
		t.Fatal(err)
	}

	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	var firstUpload os.FileInfo
	for range 2 {
		clients, err := ReachAll(t.Context(), []Host{{Name: "vm1", Dir: t.TempDir() + "/it's new"}}, Options{
			Program: program,
			SSH:     fakeSSH(`echo; seq -s " " 5000; echo "Welcome to vm1"; printf "no line end";`),
		})
		if err != nil {
			t.Fatal(err)
		}

		startProcess(t, clients[0], roleNode)
		clients[0].Close()
		files, err := filepath.Glob(os.Getenv("XDG_CACHE_HOME") + "/raftmark/*")
		if err != nil || len(files) != 1 || !strings.HasSuffix(files[0], "raftmark-"+hash[:16]) {
			t.Fatalf("got cached files %q and error %v, want only the program", files, err)
		}

		info, err := os.Stat(files[0])
		if err != nil {
			t.Fatal(err)
		}
		if firstUpload != nil && !os.SameFile(firstUpload, info) {
			t.Error("the program was uploaded twice")
		}
		firstUpload = info
	}
}

func TestTruncatedUploadIsDiscarded(t *testing.T) {
	t.Parallel()
	program, err := pack(Options{Program: wrapperScript(t)})
	if err != nil {
		t.Fatal(err)
	}
	cache := t.TempDir()
	sh := exec.Command("sh", "-c", program.script(""))
	sh.Env = append(os.Environ(), "XDG_CACHE_HOME="+cache)
	sh.Stdin = strings.NewReader(string(program[0].packed[:len(program[0].packed)/2]))
	output, err := sh.Output()
	if err == nil || !strings.Contains(string(output), wanted) {
		t.Errorf("got output %q and error %v, want an upload request and an error", output, err)
	}
	if files, err := os.ReadDir(cache + "/raftmark"); err != nil || len(files) > 0 {
		t.Errorf("got cached files %v and error %v, want an empty cache", files, err)
	}
}

// If the agent cannot start, the error is one line that names the host and the underlying cause.
func TestAgentStartErrorNamesHostAndCause(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, ssh, want string }{
		{"authentication fails", `sh -c 'echo "vm1: Permission denied (publickey)." >&2; exit 255'`,
			"host vm1: vm1: Permission denied (publickey)."},
		{"ssh exits without output", "true", "host vm1: the connection closed before the agent's handshake"},
		{"ssh is not installed", "/no/ssh", "host vm1: "},
		{"different protocol version", `sh -c 'echo "raftmark agent 999"; cat'`, "protocol 999, here 5"},
		{"different platform", `sh -c 'echo "raftmark wanted Plan9 mips"; cat'`,
			"it is Plan9 mips, and this program is for " + runtime.GOOS},
		{"output is not a handshake", "seq 200", "no agent handshake"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			_, err := ReachAll(t.Context(), []Host{{Name: "vm1"}}, Options{Program: wrapperScript(t), SSH: c.ssh + " #"})
			if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("got error %v, want a one-line error that contains %s", err, c.want)
			}
		})
	}
}

// Cancellation ends the wait for an unresponsive host, and the error contains the cause only once.
func TestReachAllCanBeCanceled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	cause := errors.New("canceled by the test")
	startedFIFO := filepath.Join(t.TempDir(), "asked")
	if err := exec.Command("mkfifo", startedFIFO).Run(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_, _ = os.ReadFile(startedFIFO) // blocks until the fake ssh has started
		cancel(cause)
	}()
	_, err := ReachAll(ctx, []Host{{Name: "vm1"}},
		Options{Program: wrapperScript(t), SSH: "echo >" + startedFIFO + "; cat #"})
	if !errors.Is(err, cause) || err.Error() != cause.Error() {
		t.Errorf("got %v, want %v", err, cause)
	}
}

// With -G, ssh prints its effective options, and does not connect.
func TestSSHForwardsNothing(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("ssh"); err != nil {
		t.Skip("needs ssh")
	}

	config := filepath.Join(t.TempDir(), "config")
	text := "ForwardAgent yes\nForwardX11 yes\nTunnel yes\nControlMaster auto\nGSSAPIDelegateCredentials yes\n" +
		"LocalForward 1 localhost:1\nRemoteForward 2 localhost:2\nDynamicForward 3\n"
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	command := Host{Name: "localhost"}.command(Options{SSH: "ssh -G -A -X -K -F '" + config + "'"}, nil)
	effective, err := exec.Command(command[0], command[1:]...).Output()
	if err != nil || !strings.Contains(string(effective), "forwardagent no\n") {
		t.Fatalf("got the error %v and the options\n%s\nwant forwardagent no", err, effective)
	}

	forwarding := regexp.MustCompile(`(?m)^(?:(?:forwardx11|gssapidelegatecredentials) yes|tunnel (?:point|true)|` +
		`controlmaster auto|(?:local|remote|dynamic)forward ).*`)
	if found := forwarding.FindAll(effective, -1); len(found) > 0 {
		t.Errorf("got the options %q, want none of them", found)
	}
}
