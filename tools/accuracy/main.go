//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
)

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) > 0 && args[0] == "serve":
		err = serve(args[1:])
	case len(args) == 2 && args[0] == "neighbor":
		neighbor(args[1] == "bursty")
	default:
		err = runSuite(args)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "accuracy:", err)
		os.Exit(1)
	}
}

func runSuite(args []string) error {
	flags := flag.NewFlagSet("accuracy", flag.ExitOnError)
	program := flags.String("program", "bin/raftmark", "the raftmark program to check")
	pattern := flags.String("cases", "", "regular expression that selects cases by name")
	busy := flags.Bool("busy", false, "the host is not idle: check only counts and verdicts")
	out := flags.String("out", "results", "directory in which a new one is created for records and results")
	_ = flags.Parse(args) // exits on an error
	if flags.NArg() > 0 {
		return fmt.Errorf("argument %q: want only flags", flags.Arg(0))
	}

	selected, err := regexp.Compile(*pattern)
	if err != nil {
		return fmt.Errorf("-cases: %w", err)
	}
	cases := slices.DeleteFunc(allCases(), func(c testCase) bool { return !selected.MatchString(c.name()) })
	if len(cases) == 0 {
		return fmt.Errorf("-cases = %q: want a part of a name such as %s", *pattern, allCases()[0].name())
	}

	path, lookErr := exec.LookPath(*program)
	path, pathErr := filepath.Abs(path)
	if err := errors.Join(lookErr, pathErr, os.MkdirAll(*out, 0o750)); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(*out, "accuracy-")
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	failed := 0
	fmt.Print(tableHeader())
	for _, c := range cases {
		r := run{testCase: c, program: path, dir: filepath.Join(dir, c.name()), busy: *busy}
		r.execute(ctx)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		fmt.Print(r.table())
		if r.failed() {
			failed++
		}
	}

	if failed > 0 {
		return fmt.Errorf("%d of %d cases failed; see %s", failed, len(cases), dir)
	}
	fmt.Printf("All %d cases passed; see %s\n", len(cases), dir)
	return nil
}
