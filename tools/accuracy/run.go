//go:build linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const caseTimeMax = 5 * time.Minute

// requests has the part of a system file that selects each generic driver.
var requests = map[string]string{
	"resp": `
write: {resp: "SET {{key}} {{value}}"}
read: {resp: "GET {{key}}"}
definite: error contains "CLUSTERDOWN"
leader: {resp: ROLE, leads: json.0 == "master", follows: json.0 == "slave"}`,
	"http": `
write: {http: "POST /SET/{{key}}", body: "{{value}}"}
read: {http: "GET /GET/{{key}}"}
definite: status == 503
leader: {http: GET /ROLE, leads: body contains "master", follows: body contains "slave"}`,
}

// run is one execution of a case. It keeps its first error, which fails the case and prevents further processes.
type run struct {
	testCase
	program, dir string
	busy         bool
	suspendAfter time.Duration // the time under load after which raftmark is suspended; 0 if it is not

	ctx      context.Context
	self     string
	children sync.WaitGroup
	err      error

	// These describe the latest measurement.
	truth    record
	summary  any
	exitCode int

	rows []row
}

func (r *run) execute(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, caseTimeMax)
	defer r.children.Wait()
	defer cancel()

	r.ctx = ctx
	r.self = fmt.Sprintf("/proc/%d/exe", os.Getpid()) // the running build, even if its file is replaced
	r.keepError(os.MkdirAll(r.dir, 0o750))
	if r.neighbor {
		r.busy = true
		r.start(r.process(r.self, "neighbor", "bursty"))
	}

	r.check(r)
}

func (r *run) keepError(err error) { r.err = cmp.Or(r.err, err) }

func (r *run) path(name string) string { return filepath.Join(r.dir, name) }

func (r *run) writeFile(name, text string) {
	r.keepError(os.WriteFile(r.path(name), []byte(text), 0o600))
}

// process prepares a process that exits with the case, even if this program is killed.
func (r *run) process(program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(r.ctx, program, args...)
	cmd.Dir = r.dir
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Err = cmp.Or(r.err, cmd.Err)
	return cmd
}

func (r *run) start(cmd *exec.Cmd) {
	r.keepError(cmd.Start())
	r.children.Go(func() { _ = cmd.Wait() }) // it is always killed
}

// startServer starts the reference server, and returns the addresses of its nodes, separated by commas.
func (r *run) startServer(flags string) (addresses string, pid int) {
	cmd := r.process(r.self, strings.Fields("serve "+flags)...)
	stdout, err := cmd.StdoutPipe()
	r.keepError(err)
	r.start(cmd)
	if r.err != nil {
		return "", 0
	}

	_, err = fmt.Fscanln(stdout, &addresses)
	r.keepError(err)
	return addresses, cmd.Process.Pid
}

// provideServer starts the reference server or prepares its start. It returns the flags that point raftmark at it.
func (r *run) provideServer(flags string) []string {
	var args []string
	start := fmt.Sprintf("%q serve -listen {{client}} -record {{here}}/record %s", r.self, flags)
	switch r.starter {
	case byRaftmark:

	case byDaemon:
		start = `sh -c 'echo "$1" >"$2"; exec sleep 3600' sh {{client}} {{here}}/daemon`
		r.keepError(syscall.Mkfifo(r.path("daemon"), 0o600))
		r.start(r.process("sh", "-c", `read address <daemon; exec "$0" serve -listen "$address" `+flags, r.self))

	case byUser:
		addresses, pid := r.startServer(flags)
		args = []string{"--targets", addresses, "--max-data", "1024GiB"} // the server stores nothing
		if strings.Contains(addresses, ",") {
			toggle := fmt.Sprint("kill -USR1 ", pid)
			args = append(args, "--kill", toggle, "--start", toggle)
		}
	}

	if r.driver == builtin {
		return args
	}
	r.writeFile("system.yaml", "version: 1\nname: reference\nnodes: 1\nstart: "+strconv.Quote(start)+requests[r.driver])
	return append(args, "--system", "system.yaml")
}

// raftmark runs the program, and returns its standard output. An exit code that is not a verdict is an error.
func (r *run) raftmark(args ...string) []byte {
	var stdout, stderr bytes.Buffer
	cmd := r.process(r.program, args...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr

	err := cmd.Start()
	if err == nil {
		if r.suspendAfter > 0 {
			r.children.Go(func() { r.suspend(cmd.Process) })
		}
		err = cmd.Wait()
	}

	r.exitCode = cmd.ProcessState.ExitCode()
	if verdicts[r.exitCode] == "" {
		r.keepError(fmt.Errorf("run raftmark %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String())))
	}
	r.writeFile(args[0]+".log", fmt.Sprintf("%s\n%s%s", cmd, &stderr, &stdout))
	return stdout.Bytes()
}

// awaitLoad waits until the server has been under load for the given time. It returns false if the case ends first.
func (r *run) awaitLoad(length time.Duration) bool {
	for r.ctx.Err() == nil {
		sofar, _ := readRecord(r.path("record")) // empty until the load starts
		if len(sofar) > 0 && sofar[len(sofar)-1].Arrived-sofar[0].Arrived > length {
			return true
		}
		time.Sleep(200 * time.Millisecond)
	}
	return false
}

// measure runs raftmark load or bench against a new server, and reads the summary and the truth.
func (r *run) measure(serverFlags, commandLine string) {
	args := append(strings.Fields(commandLine+" --quiet --seed 1"), r.provideServer(serverFlags)...)

	var summary []byte
	var summaryErr, recordErr error
	if args[0] == "load" {
		summary = r.raftmark(append(args, "--json")...)
	} else {
		r.raftmark(append(args, "-o", "result")...)
		summary, summaryErr = os.ReadFile(r.path("result/summary.json"))
	}

	r.truth, recordErr = readRecord(r.path("record"))
	r.keepError(errors.Join(summaryErr, recordErr, json.Unmarshal(summary, &r.summary)))
}

// reported returns the summary's number at a path such as arms.steady.ok, or NaN. A list stands for its first element,
// unless the next key is an index.
func (r *run) reported(path string) float64 {
	value := r.summary
	for key := range strings.SplitSeq(path, ".") {
		list, _ := value.([]any)
		if i, err := strconv.Atoi(key); err == nil && i < len(list) {
			value = list[i]
			continue
		}
		if len(list) > 0 {
			value = list[0]
		}
		object, _ := value.(map[string]any)
		value = object[key]
	}
	if number, ok := value.(float64); ok {
		return number
	}
	return math.NaN()
}
