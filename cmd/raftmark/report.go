package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/study"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/network"
	"github.com/raftmark/raftmark/reports/page"
)

// newReportCommand returns the report command. Its exit code reflects the validity of the result. A result that is
// invalid or has a safety violation is still rendered, with a warning banner, but the nonzero exit code keeps scripts
// from using its numbers.
func newReportCommand() *cobra.Command {
	var summary summaryForm
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "report DIR",
		Short: "Render the report of a stored result again",
		Long: `Render the report of a stored result to DIR/report, and print its summary.

The report depends only on the stored files, so rendering it again gives the same bytes. If DIR is from raftmark bench
overview, the reports of its parts are rendered too. If DIR is from raftmark study, the page is DIR/index.html.

Exit codes: 0 ok, 1 the report could not be written, 2 DIR is not a result or is corrupt,
5 invalid, unverified or overloaded, 6 safety violation. The report is also written with exit codes 5 and 6.`,
		Args: wantArguments(1, 1, "report takes one result directory, got %d arguments"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := summary.check(); err != nil {
				return exit.Usage(err)
			}
			stdout := cmd.OutOrStdout()
			if asJSON {
				if _, err := network.Read(args[0]); err == nil {
					return exit.Usage(errStudyHasNoTable)
				}
				cmd.SetOut(cmd.ErrOrStderr())
			}
			if err := drawStudy(cmd, args[0]); !errors.Is(err, network.ErrNotStudy) {
				return err
			}

			rendered, err := reports.Render(args[0])
			if errors.Is(err, reports.ErrResult) {
				if whole, ok := studyOf(args[0]); ok {
					err = fmt.Errorf("%s has only the summary of one network of a study; to render the study, run: "+
						"raftmark report %s", args[0], whole)
				}
				return exit.Usage(err)
			}
			if err != nil {
				return err
			}

			cmd.Print(summary.text(rendered, summary.gateLines(rendered.Gate)))
			if asJSON {
				return errors.Join(renderedExit(rendered), printStoredTables(stdout, args[0]))
			}
			return renderedExit(rendered)
		},
	}

	summary.bind(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, jsonTableUsage)
	return cmd
}

// studyOf returns the directory of the network study (see raftmark study) that contains dir. ok is false if dir is not
// part of a study, or is a complete result by itself.
func studyOf(dir string) (whole string, ok bool) {
	absolute, err := filepath.Abs(dir)
	if err != nil || filepath.Base(filepath.Dir(absolute)) != study.CellsDir {
		return "", false
	}
	if _, err := os.Stat(filepath.Join(dir, result.TrialsFile)); !errors.Is(err, fs.ErrNotExist) {
		return "", false
	}
	whole = filepath.Join(dir, "..", "..")
	_, err = network.Read(whole)
	return whole, err == nil
}

// reasonsText lists the reasons for a report's warning banner.
func reasonsText(r reports.Rendered) (text string) {
	for _, reason := range r.Reasons {
		text += format.Hang("  - ", "    ", reason)
	}
	return text
}

var errUnverified = errors.New("the measurements are valid, but the history was not fully verified")

// renderedExit returns an error with the exit code of a report, or nil if the result is valid and verified. The error
// for a warning banner has no message, because the reasons are already printed.
func renderedExit(r reports.Rendered) error {
	switch r.Stamp {
	case page.StampUnsafe:
		return exit.Error{Code: exit.Unsafe}
	case page.StampInvalid, page.StampOverloaded:
		return exit.Error{Code: exit.Invalid}
	}
	if r.Unverified {
		return exit.Error{Code: exit.Invalid, Err: errUnverified}
	}
	return nil
}
