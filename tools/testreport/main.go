package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"syscall"
	"time"
)

func main() {
	slowest, err := strconv.Atoi(cmp.Or(os.Getenv("SLOWEST"), "0"))
	if err != nil {
		fmt.Fprintf(os.Stderr, "testreport: SLOWEST=%q is not a number\n", os.Getenv("SLOWEST"))
		os.Exit(2)
	}
	if err := run(os.Args[1:], slowest, os.Stdout); err != nil {
		if !errors.As(err, new(*exec.ExitError)) {
			fmt.Fprintln(os.Stderr, "testreport:", err)
		}
		os.Exit(1)
	}
}

func run(command []string, slowest int, out io.Writer) error {
	if len(command) == 0 {
		return errors.New("no command (example: go test -json ./raft)")
	}

	began := time.Now()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}

	// The terminal sends these to the command too. Its last events show which test hung.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGQUIT)
	r := newReport(out)
	r.read(events)
	err = cmd.Wait()
	r.printSlowest(slowest)
	r.printTotals(err == nil, time.Since(began))
	return err
}
