package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"

	"github.com/raftmark/raftmark/internal/harness/fusedisk"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/program"
)

func main() {
	ctx, stop := interrupt.Context(context.Background())
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "blind:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	is := func(command string, n int) bool { return len(args) == n+1 && args[0] == command }
	switch {
	case is("record", 4):
		seed, seedErr := strconv.ParseUint(args[3], 10, 64)
		runs, runsErr := strconv.Atoi(args[4])
		if err := errors.Join(seedErr, runsErr); err != nil {
			return err
		}
		return record(ctx, args[1], args[2], seed, runs)
	case is("score", 1):
		return score(os.Stdout, args[1])
	case is("list", 1):
		return list(os.Stdout, args[1])
	case is("measure", 3): // this and the following commands are for child processes
		return measure(ctx, args[1], args[2], args[3])
	case is("lab", 0):
		_, err := enterLab()
		return err
	case is("hog", 0):
		hog(ctx)
		return nil
	case is(program.Disk, 0):
		return fusedisk.Main(os.Stdin, os.Stdout)
	}
	return errors.New("usage: blind record DIR RAFTMARK SEED RUNS, blind score DIR, or blind list DIR")
}
