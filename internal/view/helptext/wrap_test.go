package helptext

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/view/format"
)

// The padding moves the end of the line over every position of the command.
func TestContinuedCommandMeansTheSameToTheShell(t *testing.T) {
	const arguments = ` --kill 'ssh {host} pkill -9 "my server"' --quiet --name "it's a name" -L a=1,2 last`
	var original, continued string
	for padding := 1; padding < 60; padding++ {
		command := "printf '[%s]' " + strings.Repeat("x", padding) + arguments
		wrapped := commandLine(Indent, command)
		original += command + "\n"
		continued += wrapped

		for line := range strings.SplitSeq(wrapped, "\n") {
			if len(line) > format.ConsoleWidth || strings.HasSuffix(line, `--kill \`) {
				t.Errorf("line %q is too wide, or separates a flag from its value", line)
			}
		}
	}

	output := func(script string) string {
		out, err := exec.CommandContext(t.Context(), "sh", "-ec", script).CombinedOutput()
		if err != nil {
			t.Fatalf("sh: %v\n%s", err, out)
		}
		return string(out)
	}
	if got, want := output(continued), output(original); got != want {
		t.Errorf("got the arguments\n%s\nwant\n%s", got, want)
	}
}

func TestCommandSubstitutionStaysOnOneLine(t *testing.T) {
	const command = "raftmark completion zsh > $(brew --prefix)/share/zsh/site-functions/_raftmark"
	const want = `    raftmark completion zsh > \
        $(brew --prefix)/share/zsh/site-functions/_raftmark
`
	if got := commandLine(Indent+Indent, command); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
