package loadcommand

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/loadgen"
)

// The command passes the parsed flags to Destination.Check before it opens the target. All validation errors are
// combined into one usage error.
func TestCommandValidatesFlagsWithDestination(t *testing.T) {
	var connOptions Reach
	var loadOptions loadgen.Options
	customFlag := ""
	checkErr := errors.New("host unreachable")
	cmd := New(Destination{
		AddressFlag:  "somewhere",
		AddressUsage: "addresses",
		Bind:         func(cmd *cobra.Command) { cmd.Flags().StringVar(&customFlag, "own", "", "of this destination") },
		Check: func(r Reach, l loadgen.Options) error {
			connOptions = r
			loadOptions = l
			return checkErr
		},
		Open: func(Reach) (Target, error) { return nil, io.ErrUnexpectedEOF },
	})

	err := cmd.ParseFlags(strings.Fields("--somewhere a:1,b:2 --conns 3 --own x -r 7/s --mix incr=1 --hot-share 2"))
	if err != nil {
		t.Fatal(err)
	}

	err = cmd.PreRunE(cmd, nil)
	if exit.Of(err) != exit.UsageError || !strings.Contains(err.Error(), "host unreachable") ||
		!strings.Contains(err.Error(), "--hot-share = 2") || strings.Contains(err.Error(), "\n") {
		t.Errorf("PreRunE: got %v, want a one-line usage error that includes both validation errors", err)
	}
	if strings.Join(connOptions.Addrs, " ") != "a:1 b:2" || connOptions.Conns != 3 ||
		connOptions.Clock != loadOptions.Clock || customFlag != "x" ||
		loadOptions.Rate != 7 || loadOptions.Workload.IncrShare != 1 {
		t.Errorf("got connection options %+v, load options %+v and custom flag %q; want the values of the flags", connOptions,
			loadOptions, customFlag)
	}

	err = cmd.Args(cmd, []string{"c:3"})
	if exit.Of(err) != exit.UsageError || !strings.Contains(err.Error(), "--somewhere") {
		t.Errorf("positional argument: got %v, want a usage error that names the address flag", err)
	}

	checkErr = nil
	if err := cmd.ParseFlags([]string{"--hot-share", "0"}); err != nil {
		t.Fatal(err)
	}
	if err := cmd.PreRunE(cmd, nil); err != nil {
		t.Fatal(err)
	}
	if err := cmd.RunE(cmd, nil); exit.Of(err) != exit.UsageError || !strings.Contains(err.Error(), "unexpected EOF") {
		t.Errorf("RunE: got %v, want a usage error that includes the error from Open", err)
	}
}
