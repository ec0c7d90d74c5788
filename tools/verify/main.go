package main

import (
	"fmt"
	"io"
	"os"

	"github.com/raftmark/raftmark/tools/verify/claims"
)

func main() {
	files := os.Args[1:]
	write := len(files) > 0 && files[0] == "--write"
	if write {
		files = files[1:]
	}

	if err := run(files, write, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "verify:", err)
		os.Exit(1)
	}
}

func run(files []string, write bool, out io.Writer) error {
	if write {
		changed, err := claims.Write(files)
		if err != nil {
			return err
		}
		for _, file := range changed {
			fmt.Fprintln(out, "wrote", file)
		}
	}

	findings, err := claims.Check(files)
	mismatches := 0
	for _, f := range findings {
		if f.State == claims.Parted {
			mismatches++
			fmt.Fprintf(out, "%s:%d: MISMATCH: %s\n  %s = %s in %s\n", f.File, f.Line, f.Why, f.Expression, f.Value, f.Source)
		}
	}
	if err != nil {
		return err
	}
	if mismatches > 0 {
		return fmt.Errorf("%d of %d values do not match their results", mismatches, len(findings))
	}

	fmt.Fprintf(out, "all %d values match their results\n", len(findings))
	return nil
}
