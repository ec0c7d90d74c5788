package main

import (
	"errors"
	"fmt"
	"math"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/claims"
)

func newVerifyCommand() *cobra.Command {
	var write, quiet bool
	cmd := &cobra.Command{
		Use:   "verify FILE.md...",
		Short: "Check the numbers in Markdown files against stored results",
		Long: `Check the numbers that Markdown files quote against stored results. A claim is the text between two HTML
comments, which a rendered page does not show:

  <!-- claims:
  run = results/20260102T150405Z-standard
  tcp = run.arms[transport=tcp]
  -->
  <!-- claim: tcp.steady.response_us.p99 us -->1.93 ms<!-- /claim -->

For each value, verify prints the file and line, the expected text, the query, the stored value and the result.
--write updates the files. The documentation of package reports/claims has the full syntax: table templates,
CSV rows, arithmetic and formats.

Exit codes: 0 all claims match; 1 a file could not be written; 2 a claim cannot be evaluated, a result is corrupt
or missing, or there is no claim; 3 a claim does not match, or its result is invalid.`,
		Example: `  raftmark verify README.md docs/*.md
  raftmark verify --write docs/measurements/transports.md`,
		Args: wantArguments(1, math.MaxInt, "verify takes Markdown files"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if write {
				changed, err := claims.Write(args)
				if errors.Is(err, claims.ErrQuery) {
					return exit.Usage(err)
				}
				if err != nil {
					return err
				}
				for _, file := range changed {
					cmd.Printf("wrote %s\n", file)
				}
			}
			return verify(cmd, args, quiet)
		},
	}
	cmd.Flags().BoolVar(&write, "write", false, "update the claims in the files from the results")
	cmd.Flags().BoolVarP(&quiet, "quiet", "q", false, "print only mismatches")
	return cmd
}

func verify(cmd *cobra.Command, files []string, quiet bool) error {
	findings, err := claims.Check(files)
	parted := 0
	for _, f := range findings {
		if f.State == claims.Parted {
			parted++
			cmd.Printf("%s:%d: MISMATCH: %s\n  %s = %s in %s\n", f.File, f.Line, f.Why, f.Expression, f.Value, f.Source)
		} else if !quiet {
			cmd.Printf("%s:%d: %s\n", f.File, f.Line, findingText(f))
		}
	}
	if err != nil {
		return exit.Usage(err)
	}

	if parted > 0 {
		err := fmt.Errorf("%d of %d values do not match their results", parted, len(findings))
		return exit.Error{Code: exit.Threshold, Err: err}
	}

	cmd.Printf("all %d values match their results\n", len(findings))
	return nil
}

// findingText formats a value with its query. For a long section, it shows only the length.
func findingText(f claims.Finding) string {
	if f.Value == f.Text && len(f.Text) > 60 {
		return fmt.Sprintf("%d characters of %s  %s", len(f.Text), f.Source, f.Expression)
	}
	return fmt.Sprintf("%s  %s = %s  %s", f.Text, f.Expression, f.Value, f.Source)
}
