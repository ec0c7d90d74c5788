package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/internal/view/helptext"
)

// flagWidthMax limits the first column of a table of flags. A longer flag gets a line of its own.
const flagWidthMax = 26

// flagGroup is a heading of the help, with the names of its flags in the order in which they are shown.
type flagGroup struct {
	title string
	flags []string
}

// flagGroupsByCommand maps the path of a command, such as "raftmark bench", to the groups of its flags.
type flagGroupsByCommand map[string][]flagGroup

// flagSection is a heading with the visible flags that belong to it.
type flagSection struct {
	title string
	flags []*pflag.Flag
}

// sections returns every visible flag of cmd once, except the inherited ones. Flags without a group come last.
func (g flagGroupsByCommand) sections(cmd *cobra.Command) (sections []flagSection) {
	rest := visibleFlags(cmd.LocalFlags())
	for _, group := range g[cmd.CommandPath()] {
		section := flagSection{title: group.title}
		for _, name := range group.flags {
			if at := slices.IndexFunc(rest, func(f *pflag.Flag) bool { return f.Name == name }); at >= 0 {
				section.flags = append(section.flags, rest[at])
				rest = slices.Delete(rest, at, at+1)
			}
		}

		if len(section.flags) > 0 {
			sections = append(sections, section)
		}
	}

	switch {
	case len(rest) == 0:
		return sections
	case len(sections) == 0:
		return []flagSection{{"Flags", rest}}
	}
	return append(sections, flagSection{"Other flags", rest})
}

// visibleFlags returns the flags that are not hidden, sorted by name.
func visibleFlags(set *pflag.FlagSet) (flags []*pflag.Flag) {
	set.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, f)
		}
	})
	return flags
}

// describeFlag returns the placeholder for a flag's value, and the flag's meaning with its default. The placeholder is
// "" if the flag takes no value.
func describeFlag(f *pflag.Flag) (value, meaning string) {
	value, meaning = pflag.UnquoteUsage(f)
	value = strings.TrimSuffix(value, "Array")
	if value == "" && f.NoOptDefVal == "" { // pflag has no name for the type of a TextVar
		value = "value"
	}

	switch f.DefValue {
	case "", "0", "0s", "[]", "false":
		return value, meaning
	}
	return value, meaning + " (default " + f.DefValue + ")"
}

// flagTable returns one row per flag.
func flagTable(flags []*pflag.Flag) string {
	var rows []helptext.Row
	width := 0
	for _, f := range flags {
		name := "    --" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", --" + f.Name
		}

		value, meaning := describeFlag(f)
		if value != "" {
			name += " " + value
		}

		rows = append(rows, helptext.Row{Name: name, Text: meaning})
		width = max(width, len(name))
	}
	return helptext.Table(rows, min(width, flagWidthMax))
}
