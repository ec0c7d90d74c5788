package product

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strings"

	"github.com/raftmark/raftmark/bench/host/program"
)

// Missing returns the programs that the server needs but that are not installed on this host.
func (p Product) Missing() (missing []string) {
	for _, name := range p.Programs {
		if _, err := program.LookPath(name); err != nil {
			missing = append(missing, name)
		}
	}
	return missing
}

// NotInstalled returns the error for programs that a host lacks, with the hint to install them.
func (p Product) NotInstalled(h *Host, missing []string) error {
	text := fmt.Sprintf("system %s: %s not found on PATH", p.Name, strings.Join(missing, ", "))
	if h != nil {
		text += " of host " + h.Name
	}
	if p.Install != "" {
		text += "; to install it: " + p.Install
	}
	return errors.New(text)
}

// VersionOf returns a function that runs a program and extracts the first version number from its output.
func VersionOf(program string, args ...string) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
		if found := versionPattern().Find(out); found != nil {
			return string(found), nil
		}
		if err != nil {
			return "", fmt.Errorf("%s %s: %w", program, strings.Join(args, " "), err)
		}
		return "", fmt.Errorf("%s %s prints no version: %.80q", program, strings.Join(args, " "), out)
	}
}

func versionPattern() *regexp.Regexp { return regexp.MustCompile(`\d+\.\d+(\.\d+)*(-[0-9A-Za-z.]+)?`) }
