package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/loadcommand"
)

// addCompletions adds shell completions for the flags and arguments of cmd and all its subcommands.
func addCompletions(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		// An error means that a parent command has already registered the flag.
		_ = cmd.RegisterFlagCompletionFunc(f.Name,
			func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
				return valuesOf(f)(cmd, args, prefix)
			})
	})
	if cmd.ValidArgsFunction == nil {
		cmd.ValidArgsFunction = argumentsOf(cmd)
	}
	for _, sub := range cmd.Commands() {
		addCompletions(sub)
	}
}

// valuesOf returns the completion function for a flag's value.
func valuesOf(f *pflag.Flag) cobra.CompletionFunc {
	switch values := loadcommand.ChoicesOf(f); {
	case f.Name == "axis":
		return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			keys := scenario.AxisKeys()
			for i := range keys {
				keys[i] += "="
			}
			return keys, cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
		}
	case f.Name == "kind":
		var kinds []string
		for _, kind := range faultkind.Names() {
			kinds = append(kinds, cobra.CompletionWithDesc(string(kind), faultkind.Describe(kind)))
		}
		return cobra.FixedCompletions(kinds, cobra.ShellCompDirectiveNoFileComp)
	case values != nil:
		return cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)
	case takesDirectory(f.Name):
		return cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs)
	case takesFile(f.Name):
		return cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault)
	default:
		return cobra.NoFileCompletions
	}
}

// takesDirectory reports whether the flags with a name take a directory.
func takesDirectory(name string) bool {
	return strings.HasSuffix(name, "-dir") ||
		slices.Contains([]string{"dir", "noise-floor", "output", "probe", "resume"}, name)
}

// takesFile reports whether the flags with a name take a file.
func takesFile(name string) bool {
	return strings.HasSuffix(name, "-file") || slices.Contains([]string{
		"all-ops", "base", "cacert", "config", "history", "host-program", "new", "save", "system", "trace", "workload",
	}, name)
}

// argumentsOf returns the completion function for a command's arguments, based on its usage line.
func argumentsOf(cmd *cobra.Command) cobra.CompletionFunc {
	switch _, arguments, _ := strings.Cut(cmd.Use, " "); {
	case strings.Contains(arguments, "SCENARIO"):
		return scenarioNames
	case strings.Contains(arguments, "FILE") || strings.Contains(arguments, "HISTORY"):
		return cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault)
	case strings.Contains(arguments, "DIR") || strings.Contains(arguments, "BASE"):
		return cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs)
	default:
		return cobra.NoFileCompletions
	}
}

// scenarioNames completes the built-in scenarios, and file names if no scenario matches.
func scenarioNames(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	scenarios, err := bench.Builtin()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	var names []string
	for _, s := range scenarios {
		names = append(names, cobra.CompletionWithDesc(s.Name, s.Description))
	}
	return names, cobra.ShellCompDirectiveDefault
}
