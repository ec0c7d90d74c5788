package main

import (
	"strings"
	"testing"
)

// An axis (-L name=values) is a setting that a benchmark varies.
func TestUnknownFlagOrAxisSuggestsCorrectAxis(t *testing.T) {
	for args, want := range map[string]string{
		"--transport tcp,quic":            "use -L transport=",
		"--log-storage segments":          "use -L log=",
		"-L conns=1,4":                    "did you mean load.conns?",
		"-L clients=1,64":                 "set it with --clients",
		"-L election_timeout=150ms,300ms": "election?",
	} {
		root := newRootCommand()
		root.SetArgs(append([]string{"bench", "quick", "--dry-run"}, strings.Fields(args)...))
		if err := root.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want an error that contains %q", args, err, want)
		}
	}
}
