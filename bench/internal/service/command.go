package service

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"al.essio.dev/pkg/shellescape"

	"github.com/raftmark/raftmark/internal/redact"
)

// Limits on a command's run time and captured output.
const (
	commandMax     = time.Minute
	outputBytesMax = 4 << 10
)

// Command expands the placeholders of a command for one node, and returns its additional environment variables.
func Command(text, address string, node uint64) (command string, env []string) {
	host, port, _ := net.SplitHostPort(address)
	var pairs []string
	for _, v := range [][2]string{
		{"host", host}, {"port", port}, {"address", address}, {"node", strconv.FormatUint(node, 10)},
	} {
		pairs = append(pairs, "{"+v[0]+"}", shellescape.Quote(v[1]))
		env = append(env, "RAFTMARK_"+strings.ToUpper(v[0])+"="+v[1])
	}
	return strings.NewReplacer(pairs...).Replace(text), env
}

// runCommand runs a command and returns the beginning of its standard output. The command has no terminal, so a
// password prompt fails at once. An error quotes the command and both outputs, redacted by r.
//
// Note: the output goes to files, because a server that the command starts could hold pipes open forever.
func runCommand(ctx context.Context, r redact.Redactor, command string, env []string) (string, error) {
	var outputs [2]*os.File
	for i := range outputs {
		file, err := os.CreateTemp("", "raftmark-command-*")
		if err == nil {
			defer func() { _ = file.Close() }()
			err = os.Remove(file.Name())
		}
		if err != nil {
			return "", fmt.Errorf("create a file for command output: %w", err)
		}
		outputs[i] = file
	}

	ctx, cancel := context.WithTimeoutCause(ctx, commandMax, fmt.Errorf("timed out after %v", commandMax))
	defer cancel()

	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = outputs[0], outputs[1]
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }

	err := cmd.Run()
	stdout, readErr := io.ReadAll(io.NewSectionReader(outputs[0], 0, outputBytesMax))
	if err == nil {
		return string(bytes.TrimSpace(stdout)), readErr
	}
	if ctx.Err() != nil {
		return "", fmt.Errorf("%s: %w", r.Command(command), context.Cause(ctx))
	}

	stderr, _ := io.ReadAll(io.NewSectionReader(outputs[1], 0, outputBytesMax)) // report the command's error instead
	if said := strings.Fields(r.Command(string(stdout)) + " " + r.Command(string(stderr))); len(said) > 0 {
		err = fmt.Errorf("%w: %s", err, strings.Join(said, " "))
	}
	return "", fmt.Errorf("%s: %w", r.Command(command), err)
}

// Redactor returns a redactor that knows the service's password, the secrets in its commands, and those in the
// environment.
func (o Options) Redactor() redact.Redactor {
	return redact.New(o.Password).WithCommands(o.Kill, o.Stop, o.Start, o.LeaderOf)
}
