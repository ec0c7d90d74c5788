package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/reports/format"
)

// helpIndent is the margin of the text below a heading.
const helpIndent = "  "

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
//
// Examples and indented paragraphs are printed as written, so their source must fit the console.
func helpPage(cmd *cobra.Command, groups flagGroupsByCommand) string {
	lead, description := splitLead(cmp.Or(cmd.Long, cmd.Short))

	parts := []string{fillParagraphs("", lead)}
	section := func(title, body string) {
		if body != "" {
			parts = append(parts, title+":\n"+strings.TrimSuffix(body, "\n")+"\n")
		}
	}

	section("Examples", cmd.Example)
	section("Usage", usageLines(cmd))
	section("Description", fillParagraphs(helpIndent, description))

	for _, group := range cmd.Groups() {
		section(strings.TrimSuffix(group.Title, ":"), subcommandTable(cmd, group.ID))
	}
	if len(cmd.Groups()) == 0 {
		section("Commands", subcommandTable(cmd, ""))
	} else {
		section("Other commands", subcommandTable(cmd, ""))
	}

	for _, flags := range groups.sections(cmd) {
		section(flags.title, flagTable(flags.set))
	}
	section("Global flags", flagTable(cmd.InheritedFlags()))

	if cmd.HasAvailableSubCommands() {
		parts = append(parts, format.Wrap("", fmt.Sprintf(`Run "%s COMMAND --help" for the help of a command.`,
			cmd.CommandPath())))
	}
	return strings.Join(parts, "\n")
}

// flagTable lists flags with their descriptions. It hides from pflag which of them are switches, because
// "[=true|false]" after each would take a fifth of the console's width.
func flagTable(flags *pflag.FlagSet) string {
	shown := pflag.NewFlagSet("", pflag.ContinueOnError)
	shown.SortFlags = flags.SortFlags
	flags.VisitAll(func(flag *pflag.Flag) {
		plain := *flag
		if flag.Value.Type() == "bool" {
			plain.Value = struct{ pflag.Value }{flag.Value}
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsagesWrapped(format.ConsoleWidth)
}

// splitLead divides a text into its first paragraph and the rest. Indented paragraphs stay with the first one.
func splitLead(text string) (lead, rest []string) {
	paragraphs := strings.Split(strings.TrimSpace(text), "\n\n")
	end := 1
	for end < len(paragraphs) && isIndented(paragraphs[end]) {
		end++
	}
	return paragraphs[:end], paragraphs[end:]
}

func isIndented(paragraph string) bool {
	return strings.HasPrefix(paragraph, " ") || strings.HasPrefix(paragraph, "\t")
}

// fillParagraphs begins each line with margin, and wraps the paragraphs that are not indented.
func fillParagraphs(margin string, paragraphs []string) string {
	var filled []string
	for _, paragraph := range paragraphs {
		if isIndented(paragraph) {
			filled = append(filled, margin+strings.ReplaceAll(paragraph, "\n", "\n"+margin)+"\n")
		} else {
			filled = append(filled, format.Wrap(margin, paragraph))
		}
	}
	return strings.Join(filled, "\n")
}

// usageLines returns the forms in which a command can be called.
func usageLines(cmd *cobra.Command) (text string) {
	if cmd.Runnable() {
		text += format.Hang(helpIndent, helpIndent+helpIndent, cmd.UseLine())
	}
	if cmd.HasAvailableSubCommands() {
		text += helpIndent + cmd.CommandPath() + " COMMAND\n"
	}
	return text
}

// subcommandTable returns the table of the subcommands in one group.
func subcommandTable(cmd *cobra.Command, groupID string) (text string) {
	for _, sub := range cmd.Commands() {
		if sub.GroupID == groupID && (sub.IsAvailableCommand() || sub.Name() == "help") {
			name := fmt.Sprintf("%s%-*s ", helpIndent, sub.NamePadding(), sub.Name())
			text += format.Hang(name, strings.Repeat(" ", len(name)), sub.Short)
		}
	}
	return text
}
