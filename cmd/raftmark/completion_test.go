package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// TestCompletions requests completions in the same way as the shell completion scripts.
func TestCompletions(t *testing.T) {
	race.SkipSequential(t)
	for _, c := range []struct {
		line       string // the last word is the one to complete
		want       string // the expected completions; if exactMatch is set, there must be no others
		exactMatch bool
	}{
		{"cl", "cluster", true},
		{"bench qu", "quick", true},
		{"bench ", "elections quick standard", false},
		{"list ", "all axes faults keys metrics networks scenarios scripts storages systems transports", true},
		{"bench --axis tra", "tracing= transport=", true},
		{"node --transport ", strings.Join(transportkind.Networked(), " "), true},
		{"node --reads ", "index log lease", true},
		{"node --log-storage ", "pebble segments mem", true},
		{"node --state-machine ", "pebble mem null", true},
		{"node --heartbeat ", "", true},
		{"bench --schedule ", "const poisson", true},
		{"bench --prof", "--profile", true},
		{"trace figure", "figure_7 figure_8", true},
		{"trace --script split", "split_vote", true},
		{"trace --kind leader-k", "leader-kill", true},
		{"ctl faults add --op ", "sync write read create remove any", true},
		{"cluster up --disk-reserve ", "", true},
	} {
		words := strings.Split(c.line, " ")
		code, stdout, stderr := runInProcess(t.Context(), append([]string{"__complete"}, words...)...)
		var got []string
		for line := range strings.Lines(stdout) {
			word, _, _ := strings.Cut(strings.TrimSpace(line), "\t")
			// The shell filters the completions by prefix.
			if !strings.HasPrefix(word, ":") && strings.HasPrefix(word, words[len(words)-1]) {
				got = append(got, word)
			}
		}
		want := strings.Fields(c.want)
		hasMissingWord := slices.ContainsFunc(want, func(word string) bool { return !slices.Contains(got, word) })
		if code != 0 || hasMissingWord || (c.exactMatch && len(got) != len(want)) {
			t.Errorf("%q: got exit code %d and completions %q, want exit code 0 and completions %q; standard error: %s", c.line,
				code, got, want, stderr)
		}
	}
}

// The last line of the completions tells the shell whether to offer directories, files or no paths.
func TestFlagsCompletePaths(t *testing.T) {
	race.SkipSequential(t)
	root := newRootCommand()
	for want, flags := range map[cobra.ShellCompDirective][]string{
		cobra.ShellCompDirectiveFilterDirs: {
			"node --data-dir", "cluster up --dir", "compare --noise-floor", "bench --output", "bench --resume",
			"explain --probe",
		},
		cobra.ShellCompDirectiveDefault: {
			"node --password-file", "node --config", "load --all-ops", "load --history", "load --workload", "load --cacert",
			"ab --base", "ab --new", "bench --host-program", "bench --system", "explain --save", "explain --trace",
		},
		cobra.ShellCompDirectiveNoFileComp: {"bench --set", "bench --hosts", "bench --profile", "ctl faults add --path"},
	} {
		for _, flag := range flags {
			// An unknown flag would complete files too.
			path, name, _ := strings.Cut(flag, " --")
			if cmd, _, err := root.Find(strings.Fields(path)); err != nil || cmd.Flag(name) == nil {
				t.Errorf("%s does not exist", flag)
			}

			args := append(strings.Fields("__complete "+flag), "")
			_, stdout, stderr := runInProcess(t.Context(), args...)
			if !strings.HasSuffix(stdout, fmt.Sprintf(":%d\n", want)) {
				t.Errorf("%s: got %q, want the directive %d; standard error: %s", flag, stdout, want, stderr)
			}
		}
	}
}
