package main

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagAlias is a former name of a flag. It is still accepted, but does not appear in the help or the documentation.
type flagAlias struct{ command, alias, shorthand, flag string }

func flagAliases() []flagAlias {
	return []flagAlias{
		{"advise", "needless", "", "spurious-per-day"},
		{"advise", "sync", "", "fsync-latency"},
		{"calibrate", "each", "", "duration"},
		{"cluster up", "machine", "", "state-machine"},
		{"compare", "floor", "", "noise-floor"},
		{"compare", "matters", "", "equivalence-margin"},
		{"node", "adopt-copied-folder", "", "adopt-copied-dir"},
		{"node", "data", "", "data-dir"},
		{"node", "machine", "", "state-machine"},
		{"restore", "data", "", "data-dir"},
		{"restore", "machine", "", "state-machine"},
		{"sim", "for", "", "time-limit"},
		{"sim", "out", "", "output"},
		{"trace", "out", "o", "output"}, // earlier releases had -o as the shorthand of --out
	}
}

// addFlagAliases adds each alias to its command as a hidden flag.
func addFlagAliases(root *cobra.Command) {
	for _, a := range flagAliases() {
		cmd, _, _ := root.Find(strings.Fields(a.command)) // cannot fail: all listed commands exist
		flag := *cmd.Flags().Lookup(a.flag)
		flag.Name = a.alias
		flag.Shorthand = a.shorthand
		flag.Hidden = true
		flag.Value = aliasValue{flag.Value, cmd.Flags(), a.flag}
		cmd.Flags().AddFlag(&flag)
	}
}

// aliasValue sets another flag through its flag set, which marks that flag as changed.
type aliasValue struct {
	pflag.Value
	flags *pflag.FlagSet
	name  string
}

// Set implements pflag.Value. It returns only the cause of an error, because the parser adds the alias and the value.
func (v aliasValue) Set(text string) error { return errors.Unwrap(v.flags.Set(v.name, text)) }
