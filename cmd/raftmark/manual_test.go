package main

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// The man page must list every command and flag that --help shows. No line of its text may start with a dot, because
// roff would interpret that line as a formatting request.
func TestManualListsAllCommandsAndFlags(t *testing.T) {
	root := newRootCommand()
	page := manual(root)
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		for _, sub := range cmd.Commands() {
			if !sub.IsAvailableCommand() {
				continue
			}
			_, section, found := strings.Cut(page, "\n.SS "+roff(sub.CommandPath()))
			if !found {
				t.Errorf("no section for %s", sub.CommandPath())
			}
			section, _, _ = strings.Cut(section, "\n.SS ")
			sub.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
				if !f.Hidden && f.Name != "help" && !strings.Contains(section, roff("--"+f.Name)+`\fR`) {
					t.Errorf("%s: --%s is missing", sub.CommandPath(), f.Name)
				}
			})
			visit(sub)
		}
	}

	visit(root)
	knownRequests := []string{"TH", "SH", "SS", "TP", "PP", "EX", "EE", "B", "I", "RI", "BR", "nr", "ad"}
	for line := range strings.Lines(page) {
		if request, isRequest := strings.CutPrefix(line, "."); isRequest &&
			!slices.Contains(knownRequests, strings.Fields(request + " ")[0]) {
			t.Errorf("unknown roff request: %q", line)
		}
	}
}

func TestRoffEscapesText(t *testing.T) {
	if got, want := roff("a\\b\n.so x\n'quoted' --flag"), "a\\eb\n\\&.so x\n\\(aqquoted\\(aq \\-\\-flag"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestManualIsWellFormed lints the page with mandoc, if it is installed. The warning about the missing date is ignored:
// the page omits the date to be reproducible.
func TestManualIsWellFormed(t *testing.T) {
	mandoc, err := exec.LookPath("mandoc")
	if err != nil {
		t.Skip("mandoc is not installed")
	}
	cmd := exec.CommandContext(t.Context(), mandoc, "-T", "lint", "-W", "warning")
	cmd.Stdin = strings.NewReader(manual(newRootCommand()))
	out, _ := cmd.CombinedOutput() // any warning makes the exit code nonzero
	for line := range strings.Lines(string(out)) {
		if !strings.Contains(line, "missing date") {
			t.Error(line)
		}
	}
}
