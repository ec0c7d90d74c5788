package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/internal/interrupt"
)

var errUsage = errors.New("usage: blind record DIR RAFTMARK SYSTEM SEED [PLANTS], " +
	"blind list DIR [RAFTMARK], or blind score DIR [RAFTMARK]")

func main() {
	ctx, stop := interrupt.Context(context.Background())
	err := errUsage
	if len(os.Args) > 1 {
		err = dispatch(ctx, os.Args[1], os.Args[2:])
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "blind:", err)
		os.Exit(1)
	}
}

func dispatch(ctx context.Context, command string, args []string) error {
	switch {
	case command == "record" && (len(args) == 4 || len(args) == 5):
		return recordCommand(ctx, append(args, ""))
	case (command == "list" || command == "score") && (len(args) == 1 || len(args) == 2):
		runs, err := readRuns(args[0])
		if err == nil && len(args) == 2 {
			err = diagnoseAgain(ctx, runs, args[0], args[1])
		}
		if err != nil {
			return err
		}
		if command == "score" {
			return score(os.Stdout, runs)
		}
		for _, r := range runs {
			fmt.Println(r)
		}
		return nil
	case command == "bench" && len(args) == 3: // this and the following commands are for child processes
		return benchCommand(ctx, args[0], args[1], args[2])
	case command == "hog":
		hog(ctx)
		return nil
	case command == program.Disk:
		return fusedisk.Main(os.Stdin, os.Stdout)
	case command == program.Wire:
		return relay.Main(os.Stdin, os.Stdout)
	case command == program.Keep:
		return supervisor.Main(os.Stdin, os.Stdout)
	}

	return errUsage
}

func recordCommand(ctx context.Context, args []string) error {
	dir := args[0]
	raftmark := args[1]
	system := args[2]
	pattern := args[4]
	seed, err := strconv.ParseUint(args[3], 10, 64)
	if err != nil {
		return fmt.Errorf("SEED: %q, want a whole number", args[3])
	}

	selected, err := regexp.Compile(pattern)
	if err != nil {
		return fmt.Errorf("PLANTS: %w", err)
	}

	plants := plan(system, seed)
	if len(plants) == 0 {
		return fmt.Errorf("SYSTEM: %q, want raftmark or etcd", system)
	}
	plants = slices.DeleteFunc(plants, func(p plant) bool { return !selected.MatchString(p.Name) })
	if len(plants) == 0 {
		return fmt.Errorf("PLANTS: %q matches no run, want a name such as disk-1", pattern)
	}

	entered, code, err := bench.EnterLab()
	if code != 0 {
		return errors.Join(err, fmt.Errorf("recording exited with code %d", code))
	}
	if entered || err != nil {
		return err
	}
	return record(ctx, plants, seed, dir, raftmark)
}
