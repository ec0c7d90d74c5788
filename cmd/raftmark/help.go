package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/internal/view/helptext"
)

// installHelp makes root and all of its subcommands print their help with helpPage.
func installHelp(root *cobra.Command, groups flagGroupsByCommand) {
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		if _, err := io.WriteString(cmd.OutOrStdout(), helpPage(cmd, groups)); err != nil {
			cmd.PrintErrln(err)
		}
	})
}

// helpPage returns the help of a command: its first paragraph, the examples, the usage, the remaining paragraphs, the
// subcommands and the flags.
func helpPage(cmd *cobra.Command, groups flagGroupsByCommand) string {
	lead, description := helptext.SplitLead(cmp.Or(cmd.Long, cmd.Short))
	program := cmd.Root().Name()

	parts := []string{helptext.Fill("", lead, program)}
	section := func(title, body string) {
		if body != "" {
			parts = append(parts, title+":\n"+body)
		}
	}

	section("Examples", helptext.Examples(cmd.Example))
	section("Usage", usageLines(cmd))
	section("Description", helptext.Fill(helptext.Indent, description, program))

	for _, group := range cmd.Groups() {
		section(strings.TrimSuffix(group.Title, ":"), subcommandTable(cmd, group.ID))
	}
	if len(cmd.Groups()) == 0 {
		section("Commands", subcommandTable(cmd, ""))
	} else {
		section("Other commands", subcommandTable(cmd, ""))
	}

	for _, flags := range groups.sections(cmd) {
		section(flags.title, flagTable(flags.flags))
	}
	section("Global flags", flagTable(visibleFlags(cmd.InheritedFlags())))

	if cmd.HasAvailableSubCommands() {
		parts = append(parts, format.Wrap("", fmt.Sprintf(`Run "%s COMMAND --help" for the help of a command.`,
			cmd.CommandPath())))
	}
	return strings.Join(parts, "\n")
}

// usageLines returns the forms in which a command can be called.
func usageLines(cmd *cobra.Command) (text string) {
	if cmd.Runnable() {
		text += format.Hang(helptext.Indent, helptext.Indent+helptext.Indent, cmd.UseLine())
	}
	if cmd.HasAvailableSubCommands() {
		text += helptext.Indent + cmd.CommandPath() + " COMMAND\n"
	}
	return text
}

// subcommandTable returns the table of the subcommands in one group. All groups of a command have the same columns.
func subcommandTable(cmd *cobra.Command, groupID string) string {
	var rows []helptext.Row
	width := 0
	for _, sub := range cmd.Commands() {
		if !sub.IsAvailableCommand() && sub.Name() != "help" {
			continue
		}

		width = max(width, len(sub.Name()))
		if sub.GroupID == groupID {
			rows = append(rows, helptext.Row{Name: sub.Name(), Text: sub.Short})
		}
	}
	return helptext.Table(rows, width)
}
