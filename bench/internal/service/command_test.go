package service

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/redact"
)

// Values that replace placeholders reach the program unchanged, whatever characters they contain. Unknown placeholders
// are not replaced.
func TestCommandQuotesSubstitutedValues(t *testing.T) {
	for _, host := range []string{"10.0.0.1", "db-1.example", "::1", "my host", "it's", `a "b" $HOME`, "x;echo y", "*"} {
		address := "[" + host + "]:6379"
		command, env := Command(`printf '%s|' {host} {port} {node} "$RAFTMARK_HOST" "$RAFTMARK_PORT" {unknown} $1`,
			address, 2)
		cmd := exec.Command("sh", "-c", command)
		cmd.Env = env
		out, err := cmd.CombinedOutput()
		if want := strings.Join([]string{host, "6379", "2", host, "6379", "{unknown}", ""}, "|"); err != nil ||
			string(out) != want {
			t.Errorf("%s: got output %s and error %v, want %s", command, out, err, want)
		}
	}
}

// A value without special characters can also appear inside the quotes of a remote command.
func TestCommandSubstitutesPlainValuesInsideQuotes(t *testing.T) {
	command, _ := Command(`ssh {host} 'kill $(cat /run/{port}.pid)' # "{address}"`, "10.0.0.1:6379", 1)
	if want := `ssh 10.0.0.1 'kill $(cat /run/6379.pid)' # "10.0.0.1:6379"`; command != want {
		t.Errorf("got %s, want %s", command, want)
	}
}

// runCommand returns when the shell exits, even if a background server still holds the shell's output pipe open.
func TestCommandReturnsWhileBackgroundServerRuns(t *testing.T) {
	start := time.Now()
	pid, err := runCommand(t.Context(), redact.New(), "sleep 60 & echo $!", nil)
	if elapsed := time.Since(start); err != nil || elapsed > 30*time.Second {
		t.Errorf("got error %v after %v, want an immediate return", err, elapsed)
	}
	if killOutput, err := exec.Command("kill", "-9", pid).CombinedOutput(); err != nil {
		t.Errorf("the background process %q is not running: kill returned %v: %s", pid, err, killOutput)
	}
}

func TestCommandErrorIncludesOutput(t *testing.T) {
	_, err := runCommand(t.Context(), redact.New(), "echo no such; echo unit >&2; exit 5", nil)
	if err == nil || !strings.HasSuffix(err.Error(), "exit status 5: no such unit") {
		t.Errorf("got %v, want an error with the exit status and the command's output", err)
	}
}

func TestFailedCommandRevealsNoSecret(t *testing.T) {
	o := Options{Password: "known", Kill: "f() { echo known $2 >&2; exit 1; }; f -a hunter2x"}
	_, err := runCommand(t.Context(), o.Redactor(), o.Kill, nil)
	if err == nil || !strings.HasSuffix(err.Error(), "f -a REDACTED: exit status 1: REDACTED REDACTED") {
		t.Errorf("got %v, want an error with both passwords redacted", err)
	}
}
