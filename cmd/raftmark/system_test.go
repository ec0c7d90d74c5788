package main

import (
	"os/exec"
	"testing"
)

func TestSuggestedBenchCommandKeepsTextAndHidesSecrets(t *testing.T) {
	t.Setenv("MY_TOKEN", "it's in the environment")
	f := systemCheckFlags{set: []string{"motto=it's $HOME; *", "password=don't tell", "x=it's in the environment"}}

	line := f.benchCommandLine("my system.yaml", true)
	got, err := exec.CommandContext(t.Context(), "sh", "-c", "printf '[%s]' "+line).Output()

	const want = "[raftmark][bench][quick][--system][my system.yaml][--no-faults][--set][motto=it's $HOME; *]" +
		"[--set][password=REDACTED][--set][x=REDACTED]"
	if err != nil || string(got) != want {
		t.Errorf("%s: got the arguments %s and the error %v, want %s", line, got, err, want)
	}
}
