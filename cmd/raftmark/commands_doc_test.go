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

// TestCommandsPage checks docs/reference/commands.md against the commands' help texts. -update rewrites the page.
func TestCommandsPage(t *testing.T) {
	root := newRootCommand()
	commandByRow := map[string]string{}
	var commandTables, exitCodeTable strings.Builder
	for _, group := range append(root.Groups(), &cobra.Group{Title: "Other"}) {
		fmt.Fprintf(&commandTables, "## %s\n\n| command or flag | meaning |\n| --- | --- |\n",
			strings.TrimSuffix(group.Title, ":"))
		for _, topLevelCommand := range root.Commands() {
			if topLevelCommand.IsAvailableCommand() && topLevelCommand.GroupID == group.ID {
				for _, cmd := range visibleCommands(topLevelCommand) {
					commandTables.WriteString(commandRows(cmd, commandByRow))
				}
			}
		}
		commandTables.WriteString("\n")
	}

	exitCodeTable.WriteString("| code | meaning |\n| --- | --- |\n")
	for _, c := range exitCodes() {
		fmt.Fprintf(&exitCodeTable, "| %d | %s |\n", c.code, c.text)
	}

	checkGeneratedTables(t, "reference/commands.md",
		map[string]string{"commands": commandTables.String(), "exit codes": exitCodeTable.String()})
}

// visibleCommands returns cmd and all of its subcommands that --help shows, depth first.
func visibleCommands(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			all = append(all, visibleCommands(sub)...)
		}
	}
	return all
}

// settingFlags lists, by command, the flags that only set a key that another page describes. They share one row.
var settingFlags = map[string]struct{ flags, meaning string }{
	"bench": {"interleave max-inflight payload precision runs schedule seed timeout warmup",
		"set the [scenario keys](scenarios.md#keys) of the same names, some of which are in `load`"},
	"cluster up": {clusterSettingFlags, nodeSettingsMeaning},
	"node":       {clusterSettingFlags + " cluster insecure join tls-dir", nodeSettingsMeaning},
}

const (
	clusterSettingFlags = "disk-reserve disk-stall-max election-max election-min enable-faults heartbeat lease " +
		"log-bytes-max log-storage reads transport"
	nodeSettingsMeaning = "set the [node settings](node-settings.md) of the same names"
	// ctlTimeoutUsage is the help text of --timeout in most ctl commands. The page states it once.
	ctlTimeoutUsage = "maximum time to wait, including retries"
)

// commandRows returns the table rows for a command and its flags. commandByRow maps each flag row that is already in
// the table to the command that first listed the flag. A repeated flag gets a reference to that command instead of a
// row.
func commandRows(cmd *cobra.Command, commandByRow map[string]string) string {
	var rows, timeout string
	var settings []string
	path := strings.TrimPrefix(cmd.CommandPath(), "raftmark ")
	repeatedFlagsByCommand := map[string][]string{}
	cmd.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden || (path == "bench overview" && f.Name != "axis" && f.Name != "output") {
			return
		}
		value, usage := describeFlag(f)
		name := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		if slices.Contains(strings.Fields(settingFlags[path].flags), f.Name) {
			flagName, _, _ := strings.Cut(name, f.Name)
			settings = append(settings, "`"+flagName+f.Name+"`")
			return
		}
		if f.Name == "timeout" && f.Usage == ctlTimeoutUsage {
			timeout = " `--timeout`: " + f.DefValue + "."
			return
		}

		usage = tableCell(usage)
		if cmd.PersistentFlags().Lookup(f.Name) != nil {
			usage += "; also applies to the subcommands"
		}

		row := fmt.Sprintf("| `%s` | %s |\n", name, usage)
		if firstCommand, ok := commandByRow[row]; ok {
			repeatedFlagsByCommand[firstCommand] = append(repeatedFlagsByCommand[firstCommand], "`--"+f.Name+"`")
			return
		}

		commandByRow[row] = path
		rows += row
	})
	if len(settings) > 0 {
		rows += fmt.Sprintf("| %s | %s |\n", strings.Join(settings, ", "), settingFlags[path].meaning)
	}

	description := "**" + tableCell(cmd.Short) + ".**" + timeout
	if path == "bench overview" {
		description += " It takes the flags of `bench`, except `--resume`."
	}

	for _, firstCommand := range slices.Sorted(maps.Keys(repeatedFlagsByCommand)) {
		description += fmt.Sprintf(" As in `%s`: %s.", firstCommand, strings.Join(repeatedFlagsByCommand[firstCommand], ", "))
	}
	use := strings.ReplaceAll(cmd.Use, "|", `\|`)
	return fmt.Sprintf("| **`%s %s`** | %s |\n%s", cmd.Parent().CommandPath(), use, description, rows)
}

// tableCell escapes plain text for a cell of a Markdown table.
func tableCell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;", "*", `\*`, "\n", " ").Replace(strings.TrimSpace(text))
}
