package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/version"
)

// newManCommand returns the command that prints raftmark(1) for the deb and rpm packages.
func newManCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "man",
		Short: "Print the manual page, raftmark(1)",
		Args:  noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := io.WriteString(cmd.OutOrStdout(), manual(cmd.Root()))
			return err
		},
	}
}

// exitCode describes an exit code for the manual.
type exitCode struct {
	code exit.Code
	text string
}

func exitCodes() []exitCode {
	return []exitCode{
		{exit.OK, "success"},
		{exit.RunError, "the command failed while it ran"},
		{exit.UsageError, "usage or configuration error"},
		{exit.Threshold, "a threshold, a regression limit or a verification failed"},
		{exit.Inconclusive, "a threshold, a regression limit or a safety check is inconclusive"},
		{exit.Invalid, "the measurement is invalid or not fully verified, or the system was overloaded"},
		{exit.Unsafe, "safety violation, such as a lost write or a history that is not linearizable"},
		{exit.Storage, "a node exited because its disk failed (EX_IOERR); its log has the cause"},
		{exit.Interrupted, "interrupted by a signal"},
	}
}

// manual returns the manual page in man(7) format, generated from the help of the commands.
func manual(root *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH RAFTMARK 1 \"\" \"raftmark %s\" \"User Commands\"\n", roff(version.Of().Version))
	b.WriteString(".nr HY 0\n.ad l\n") // no hyphenation or justification, so that commands can be copied
	fmt.Fprintf(&b, ".SH NAME\nraftmark \\- %s\n", roff(root.Short))
	b.WriteString(".SH SYNOPSIS\n.B raftmark\n.I command\n.RI [ argument \" ...] [\" flag \" ...]\"\n")
	b.WriteString(".SH DESCRIPTION\n")
	writeText(&b, root.Long)
	writeExample(&b, root.Example)
	b.WriteString(".PP\nEach command prints its section of this page with\n.BR \\-\\-help .\n.SH COMMANDS\n")
	writeCommands(&b, root)
	b.WriteString(".SH EXIT STATUS\n")
	for _, row := range exitCodes() {
		fmt.Fprintf(&b, ".TP\n.B %d\n%s\n", row.code, row.text)
	}

	b.WriteString(".SH SEE ALSO\nhttps://github.com/raftmark/raftmark\n")
	return b.String()
}

// writeCommands recursively writes a section for each subcommand of the given command.
func writeCommands(b *strings.Builder, above *cobra.Command) {
	for _, cmd := range above.Commands() {
		if !cmd.IsAvailableCommand() {
			continue
		}
		line := cmd.CommandPath() + strings.TrimPrefix(cmd.Use, cmd.Name())
		fmt.Fprintf(b, ".SS %s\n", roff(line))
		text := cmd.Long
		if text == "" {
			text = cmd.Short + "."
		}
		writeText(b, text)
		writeExample(b, cmd.Example)
		writeFlags(b, cmd)
		writeCommands(b, cmd)
	}
}

// writeFlags writes the flags of a command, in the groups of its help.
func writeFlags(b *strings.Builder, cmd *cobra.Command) {
	sections := flagGroups().sections(cmd)
	for _, section := range sections {
		if len(sections) > 1 && section.set.HasFlags() {
			fmt.Fprintf(b, ".PP\n.B %s\n", roff(section.title))
		}
		section.set.VisitAll(func(f *pflag.Flag) { writeFlag(b, f) })
	}
}

// writeFlag writes a flag's help text.
func writeFlag(b *strings.Builder, f *pflag.Flag) {
	value, meaning := describeFlag(f)
	name := "\\fB\\-\\-" + roff(f.Name) + "\\fR"
	if f.Shorthand != "" {
		name = "\\fB\\-" + f.Shorthand + "\\fR, " + name
	}
	if value != "" {
		name += " \\fI" + roff(value) + "\\fR"
	}
	fmt.Fprintf(b, ".TP\n%s\n%s\n", name, roff(meaning))
}

// describeFlag returns the placeholder for a flag's value, and the flag's meaning with its default. The placeholder is
// "" if the flag takes no value.
func describeFlag(f *pflag.Flag) (value, meaning string) {
	value, meaning = pflag.UnquoteUsage(f)
	value = strings.TrimSuffix(value, "Array")
	switch f.DefValue {
	case "", "0", "0s", "[]", "false":
		return value, meaning
	}
	return value, meaning + " (default " + f.DefValue + ")"
}

// writeText writes the paragraphs of a help text. Indented paragraphs keep their line breaks.
func writeText(b *strings.Builder, text string) {
	for i, paragraph := range strings.Split(strings.TrimSpace(text), "\n\n") {
		switch {
		case isIndented(paragraph):
			writeExample(b, paragraph)
		case i == 0:
			fmt.Fprintf(b, "%s\n", roff(paragraph))
		default:
			fmt.Fprintf(b, ".PP\n%s\n", roff(paragraph))
		}
	}
}

func writeExample(b *strings.Builder, text string) {
	if text != "" {
		fmt.Fprintf(b, ".PP\n.EX\n%s\n.EE\n", roff(text))
	}
}

// roff escapes text so that no line is read as a roff request, and dashes and quotes can be copied into a shell.
func roff(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "^", `\(ha`, "~", `\(ti`).Replace(text)
	return strings.ReplaceAll("\n"+text, "\n.", "\n\\&.")[1:]
}
