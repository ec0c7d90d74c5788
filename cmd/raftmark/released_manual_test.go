package main

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
)

// This is not -update, because make golden must not record command lines that no release has shown.
var recordManual = flag.Bool("record-manual", false, "add the current manual's command lines to the released ones")

const releasedCommandsFile = "testdata/released_commands.txt"

// A script that was copied from the manual of a release must keep working. To break a command line on purpose, edit it
// in the file, and add the upgrade step to the changelog.
func TestReleasedCommandLinesParse(t *testing.T) {
	race.SkipSequential(t)
	text, err := os.ReadFile(releasedCommandsFile)
	if err != nil {
		t.Fatal(err)
	}

	lines := slices.Collect(strings.Lines(string(text)))
	if *recordManual {
		lines = append(lines, currentCommandLines(t)...)
		slices.Sort(lines)
		lines = slices.Compact(lines)
		if err := os.WriteFile(releasedCommandsFile, []byte(strings.Join(lines, "")), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	for _, line := range lines {
		line = strings.TrimSpace(line)
		t.Run(line, func(t *testing.T) { checkRaftmarkCommand(t, shellWords(line)[1:]) })
	}
}

// currentCommandLines returns the raftmark commands of the manual, the help's examples and the Kubernetes manifests.
func currentCommandLines(t *testing.T) []string {
	t.Helper()
	var lines []string
	for _, c := range documentedCommands(t) {
		for _, words := range splitCommandLine(c.text) {
			if words[0] == "raftmark" {
				lines = append(lines, commandLineOf(words[1:]))
			}
		}
	}

	for _, cmd := range visibleCommands(newRootCommand()) {
		for example := range strings.SplitSeq(strings.ReplaceAll(cmd.Example, "\\\n", ""), "\n") {
			for _, words := range splitCommandLine(example) {
				at := slices.Index(words, "raftmark") // another program may run it, as git bisect does
				lines = append(lines, commandLineOf(words[at+1:]))
			}
		}
	}

	for _, manifest := range []string{"serve/node.yaml", "load/job.yaml"} {
		lines = append(lines, commandLineOf(podArguments(t, manifest)))
	}
	return lines
}

// commandLineOf returns the line that shellWords splits into "raftmark" and args.
func commandLineOf(args []string) string {
	words := []string{"raftmark"}
	for _, arg := range args {
		if arg == "" || strings.ContainsAny(arg, ` "'#`) {
			arg = "'" + strings.ReplaceAll(arg, "'", `'"'"'`) + "'"
		}
		words = append(words, arg)
	}
	return strings.Join(words, " ") + "\n"
}
