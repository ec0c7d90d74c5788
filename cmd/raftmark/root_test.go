package main

import (
	"strings"
	"testing"
)

func TestHelpGroupsCommands(t *testing.T) {
	_, help, _ := runInProcess(t.Context(), "--help")
	rest := help
	for _, want := range []string{
		"COMMAND\n\nMain commands:\n  bench ", "\n  compare ", "\n  explain ", "\n  publish ", "Measure:\n  ab ",
		"Analyze:\n", "Run a cluster:\n", "For contributors:\n  sim ", "Other commands:\n",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("the help lacks %q, or has it too early:\n%s", want, help)
		}
	}

	for _, name := range []string{"agent", "carried", "wire", "exchange-end", "man"} {
		code, commandHelp, _ := runInProcess(t.Context(), name, "--help")
		if code != 0 || !strings.Contains(commandHelp, "raftmark "+name) || strings.Contains(help, "\n  "+name+" ") {
			t.Errorf("command %s must exist, but be hidden in the main help: got exit code %d and help %q", name, code,
				commandHelp)
		}
	}
}

func TestVersionNamesTheToolchain(t *testing.T) {
	code, stdout, _ := runInProcess(t.Context(), "--version")
	if code != 0 || !strings.HasPrefix(stdout, "raftmark version ") || !strings.Contains(stdout, ", go") {
		t.Errorf("got exit code %d and output %q, want exit code 0 and output with the raftmark and Go versions", code,
			stdout)
	}
}
