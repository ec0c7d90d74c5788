package main

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/format"
)

// ungroupedFlagsMax is the number of flags above which a command needs groups.
const ungroupedFlagsMax = 20

// helpOf returns what a command prints with --help.
func helpOf(t *testing.T, cmd *cobra.Command) string {
	t.Helper()
	var page strings.Builder
	cmd.SetOut(&page)
	cmd.InitDefaultHelpFlag()
	if err := cmd.Help(); err != nil || page.Len() == 0 {
		t.Fatalf("%s printed no help: %v", cmd.CommandPath(), err)
	}
	return page.String()
}

func TestHelpHasExamplesFirstAndFlagsInGroups(t *testing.T) {
	root := &cobra.Command{Use: "tool"}
	root.PersistentFlags().String("dir", "data", "working directory")

	cmd := &cobra.Command{
		Use: "run FILE",
		Long: `Run a file, in one
of two ways:

  tool run --fast   skip the checks, which take most of the time for a file that
                    is large

A second paragraph.`,
		Example: "  # A first run\n  tool run a.txt\n\n  tool run b.txt",
		Run:     func(*cobra.Command, []string) {},
	}

	cmd.Flags().IntP("rate", "r", 5, "operations per second, which the generator offers however slowly the server replies")
	cmd.Flags().Bool("fast", false, "skip the checks")
	cmd.Flags().StringArray("certificate-authority", nil, "trusted certificate")
	cmd.Flags().Bool("old", false, "a hidden flag")
	cmd.Flags().Lookup("old").Hidden = true
	root.AddCommand(cmd)

	groups := flagGroupsByCommand{"tool run": {
		{"Load", []string{"rate", "fast"}},
		{"Hidden", []string{"old"}},
	}}

	const want = `Run a file, in one of two ways:

  tool run --fast   skip the checks, which take most of the time for a file that
                    is large

Examples:
  # A first run
  tool run a.txt

  tool run b.txt

Usage:
  tool run FILE [flags]

Description:
  A second paragraph.

Load:
  -r, --rate int   operations per second, which the generator offers
                   however slowly the server replies (default 5)
      --fast       skip the checks

Other flags:
      --certificate-authority stringArray   trusted certificate

Global flags:
      --dir string   working directory (default "data")
`
	if got := helpPage(cmd, groups); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestEveryFlagOfALargeCommandIsInOneGroup(t *testing.T) {
	groups := flagGroups()
	for _, cmd := range visibleCommands(newRootCommand()) {
		path := cmd.CommandPath()
		var flags []string
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				flags = append(flags, f.Name)
			}
		})
		if groups[path] == nil && len(flags) <= ungroupedFlagsMax {
			continue
		}

		groupsByFlag := map[string][]string{}
		for _, group := range groups[path] {
			for _, name := range group.flags {
				groupsByFlag[name] = append(groupsByFlag[name], group.title)
				if cmd.LocalFlags().Lookup(name) == nil {
					t.Errorf("%s: the group %q has the unknown flag --%s", path, group.title, name)
				}
			}
		}

		for _, name := range flags {
			if len(groupsByFlag[name]) != 1 {
				t.Errorf("%s: --%s is in the groups %q, want one; see flag_groups.go", path, name, groupsByFlag[name])
			}
		}
		delete(groups, path)
	}

	for path := range groups {
		t.Errorf("%s has groups of flags, but is not a command", path)
	}
}

func TestHelpFitsTheConsoleAndShowsEveryFlag(t *testing.T) {
	race.SkipSequential(t)
	root := newRootCommand()
	root.InitDefaultHelpCmd()

	commands := []*cobra.Command{root}
	for i := 0; i < len(commands); i++ {
		cmd := commands[i]
		commands = append(commands, cmd.Commands()...) // includes the hidden ones

		rowsByFlag := map[string]int{}
		for line := range strings.SplitSeq(helpOf(t, cmd), "\n") {
			if utf8.RuneCountInString(line) > format.ConsoleWidth {
				t.Errorf("%s: line %q is wider than %d columns", cmd.CommandPath(), line, format.ConsoleWidth)
			}

			const nameColumn = len("  -h, ")
			isRow := strings.HasPrefix(line, "      --") || (strings.HasPrefix(line, "  -") && strings.Contains(line, ", --"))
			if isRow {
				rowsByFlag[strings.Fields(line[nameColumn:])[0]]++
			}
		}

		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if got := rowsByFlag["--"+f.Name]; (f.Hidden && got > 0) || (!f.Hidden && got == 0) {
				t.Errorf("%s: --%s (hidden: %t) has %d rows in the help", cmd.CommandPath(), f.Name, f.Hidden, got)
			}
			if value, _ := pflag.UnquoteUsage(f); !f.Hidden && value == "" && f.NoOptDefVal == "" {
				t.Errorf("%s: --%s looks like a switch; name its value in back quotes", cmd.CommandPath(), f.Name)
			}
		})
	}
}

func TestMainCommandsShowExamplesOnTheFirstScreen(t *testing.T) {
	const linesBeforeMax = 5
	for _, name := range []string{"bench", "load", "node"} {
		page := wantRun(t, 0, "\nExamples:\n", name, "--help")
		if before, _, _ := strings.Cut(page, "\nExamples:\n"); strings.Count(before, "\n") > linesBeforeMax {
			t.Errorf("%s: want at most %d lines before the examples, got\n%s", name, linesBeforeMax, before)
		}
		if other := wantRun(t, 0, "", "help", name); other != page {
			t.Errorf("raftmark help %s differs from --help:\n%s", name, other)
		}
	}
}

// The examples are read from the printed help, as a user would copy them, and checked like the manual's commands.
func TestExamplesOfTheHelpParse(t *testing.T) {
	race.SkipSequential(t)
	for _, cmd := range visibleCommands(newRootCommand()) {
		if cmd.Example == "" {
			continue
		}

		_, examples, _ := strings.Cut(helpOf(t, cmd), "\nExamples:\n")
		examples, _, _ = strings.Cut(examples, "\nUsage:\n")

		var commands [][]string
		for line := range strings.SplitSeq(strings.ReplaceAll(examples, "\\\n", ""), "\n") {
			commands = append(commands, splitCommandLine(line)...)
		}
		if len(commands) == 0 {
			t.Errorf("%s: the help shows no example", cmd.CommandPath())
		}

		for _, words := range commands {
			t.Run(strings.Join(words, " "), func(t *testing.T) {
				at := slices.Index(words, "raftmark") // another program may run it, as git bisect does
				if at < 0 {
					t.Fatal("the example does not run raftmark")
				}
				checkRaftmarkCommand(t, words[at+1:])
			})
		}
	}
}
