package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// TestCommandsPage checks docs/reference/commands.md against the help of the commands. -update rewrites it.
func TestCommandsPage(t *testing.T) {
	root := newRootCommand()
	described := map[string]string{}
	var commands, codes strings.Builder
	for _, group := range append(root.Groups(), &cobra.Group{Title: "Other"}) {
		fmt.Fprintf(&commands, "## %s\n\n| command or flag | meaning |\n| --- | --- |\n",
			strings.TrimSuffix(group.Title, ":"))
		for _, top := range root.Commands() {
			if top.IsAvailableCommand() && top.GroupID == group.ID {
				for _, cmd := range visibleCommands(top) {
					commands.WriteString(commandRows(cmd, described))
				}
			}
		}
		commands.WriteString("\n")
	}
	codes.WriteString("| code | meaning |\n| --- | --- |\n")
	for _, c := range exitCodes() {
		fmt.Fprintf(&codes, "| %d | %s |\n", c.code, c.text)
	}
	checkPage(t, "reference/commands.md", map[string]string{"commands": commands.String(), "exit codes": codes.String()})
}

// visibleCommands returns cmd and the commands below it that --help shows, depth first.
func visibleCommands(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			all = append(all, visibleCommands(sub)...)
		}
	}
	return all
}

// commandRows returns the table rows of a command and its flags. described maps each flag row that is already in the
// table to the command that it appears under. A repeated flag gets a reference to that command instead of a row.
func commandRows(cmd *cobra.Command, described map[string]string) string {
	var rows string
	repeated := map[string][]string{}
	cmd.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		name := strings.TrimSpace("--" + f.Name + " " + strings.TrimSuffix(value, "Array"))
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		usage = tableCell(usage + defaultNote(f))
		if cmd.PersistentFlags().Lookup(f.Name) != nil {
			usage += "; also applies to the subcommands"
		}
		row := fmt.Sprintf("| `%s` | %s |\n", name, usage)
		if first, ok := described[row]; ok {
			repeated[first] = append(repeated[first], "`--"+f.Name+"`")
			return
		}
		described[row] = strings.TrimPrefix(cmd.CommandPath(), "raftmark ")
		rows += row
	})
	meaning := "**" + tableCell(cmd.Short) + ".**"
	for _, first := range slices.Sorted(maps.Keys(repeated)) {
		meaning += fmt.Sprintf(" As in `%s`: %s.", first, strings.Join(repeated[first], ", "))
	}
	use := strings.ReplaceAll(cmd.Use, "|", `\|`)
	return fmt.Sprintf("| **`%s %s`** | %s |\n%s", cmd.Parent().CommandPath(), use, meaning, rows)
}

// tableCell escapes plain text for a cell of a Markdown table.
func tableCell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;", "*", `\*`, "\n", " ").Replace(strings.TrimSpace(text))
}
