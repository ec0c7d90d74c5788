package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// If the environment variable faultEnv is set, a faulty proxy runs in front of each node whose directory path contains
// one of the fault names below. The node behind the proxy is real.
const (
	faultEnv       = "RAFTMARK_TEST_FAULTY_PROXY"
	noFault        = "no-fault"
	faultLostWrite = "lost-write" // every 40th SET is acknowledged, but written to another key
	faultStaleRead = "stale-read" // every 40th GET returns nil, as if its key had never been written
	faultPipeline  = "pipelines"  // every GET that tests the order of pipelined commands misses earlier writes
	faultInterval  = 40
)

// startFaultyProxy starts the proxy on the client port of the node that this process is about to run, and moves the
// node to another port.
func startFaultyProxy() error {
	configIndex := slices.Index(os.Args, "--config") + 1
	if configIndex == 0 || configIndex == len(os.Args) {
		return nil // not a cluster node
	}

	var mode string
	for _, name := range []string{faultLostWrite, faultStaleRead, faultPipeline} {
		if strings.Contains(os.Args[configIndex], "/"+name+"/") {
			mode = name
		}
	}
	if mode == "" {
		return nil // no fault is selected
	}

	text, err := os.ReadFile(os.Args[configIndex])
	if err != nil {
		return err
	}

	var proxyAddr string
	lines := strings.Split(string(text), "\n")
	portReservation, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}

	nodeAddr := portReservation.Addr().String()
	for i, line := range lines {
		if rest, ok := strings.CutPrefix(line, "client_listen:"); ok {
			proxyAddr = strings.Trim(rest, ` "`)
			lines[i] = "client_listen: " + nodeAddr
		}
	}
	if proxyAddr == "" {
		return fmt.Errorf("no client_listen in %s", os.Args[configIndex])
	}

	listener, err := net.Listen("tcp", proxyAddr)
	if err != nil {
		return err
	}

	path := filepath.Join(filepath.Dir(os.Args[configIndex]), "proxied.yaml")
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o644); err != nil {
		return err
	}

	os.Args[configIndex] = path
	go func() {
		var affectedCount atomic.Int64
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go proxyClient(client, nodeAddr, mode, &affectedCount)
		}
	}()
	return portReservation.Close() // frees the port for the node
}

// proxyClient forwards a client's commands to the node. To inject a fault, it redirects a command to an unused key.
// Replies are forwarded unchanged.
func proxyClient(client net.Conn, nodeAddr, mode string, affectedCount *atomic.Int64) {
	defer func() { _ = client.Close() }()
	node, err := net.Dial("tcp", nodeAddr)
	if err != nil {
		return
	}
	defer func() { _ = node.Close() }()

	go func() {
		_, _ = io.Copy(client, node)
		_ = client.Close()
	}()
	reader := redcon.NewReader(client)

	for {
		command, err := reader.ReadCommand()
		if err != nil {
			return
		}
		name := strings.ToUpper(string(command.Args[0]))
		isAffected := (mode == faultLostWrite && name == "SET") || (mode == faultStaleRead && name == "GET") ||
			(mode == faultPipeline && name == "GET" && strings.HasPrefix(string(command.Args[1]), "pipeline:"))
		if isAffected && !strings.HasPrefix(string(command.Args[1]), "raftmark:") &&
			(mode == faultPipeline || affectedCount.Add(1)%faultInterval == 0) {
			command.Args[1] = []byte("wrongkey")
		}
		out := redcon.AppendArray(nil, len(command.Args))
		for _, arg := range command.Args {
			out = redcon.AppendBulk(out, arg)
		}
		if _, err := node.Write(out); err != nil {
			return
		}
	}
}

// scenarioTemplate describes one second of load. Its format arguments are the key distribution and the read share.
const scenarioTemplate = `name: faulty
nodes: 3
load: {rate: 400/s, key_dist: %s, read_share: %v}
warmup: 200ms
steady: 1s
runs: 1
`

// If a cluster loses a write or serves a stale read, raftmark bench exits with code 6 (exit.Unsafe), regardless of the
// measurements. raftmark check gives the same exit code for the stored result. Without a fault, neither command finds a
// violation.
func TestBenchDetectsLostWritesAndStaleReads(t *testing.T) {
	need.FullSuite(t)
	t.Setenv(faultEnv, "1")
	for _, c := range []struct {
		mode, keyDist string
		readShare     float64
		want          []exit.Code // a busy host can cause exit.Invalid
		substr        string
	}{
		{noFault, "uniform, keys: 20", .5, []exit.Code{exit.OK, exit.Invalid}, "linearizable: ok"},
		{faultLostWrite, "sequential", 0, []exit.Code{exit.Unsafe}, "lost writes: violation"},
		{faultStaleRead, "uniform, keys: 20", .5, []exit.Code{exit.Unsafe}, "linearizable: violation"},
	} {
		t.Run(c.mode, func(t *testing.T) {
			if c.mode == noFault {
				race.SkipSequential(t) // the other cases run the same code
			}
			t.Parallel() // each subtest spends most of its time calibrating
			dir := t.TempDir()
			scenario := filepath.Join(dir, "faulty.yaml")
			resultDir := filepath.Join(dir, c.mode, "result")
			if err := os.Mkdir(filepath.Dir(resultDir), 0o755); err != nil {
				t.Fatal(err)
			}

			text := walPrefillYAML + fmt.Sprintf(scenarioTemplate, c.keyDist, c.readShare)
			if err := os.WriteFile(scenario, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}

			need.Cluster(t)
			code, stdout, stderr := runInProcess(t.Context(), "bench", "-q", "-o", resultDir, scenario)
			if !slices.Contains(c.want, exit.Code(code)) {
				t.Fatalf("bench: got exit code %d, want one of %d\n%s%s", code, c.want, stdout, stderr)
			}

			wantCheckCode := exit.OK
			if c.mode != noFault {
				wantCheckCode = exit.Unsafe
			}

			checkOutput := wantRun(t, int(wantCheckCode), c.substr, "check", resultDir)
			if !strings.Contains(checkOutput, "logs: ok: ") || !strings.Contains(checkOutput, "run1-") {
				t.Errorf("raftmark check printed\n%s\nwant a report of matching node logs and the history of run 1", checkOutput)
			}
			if c.mode == noFault {
				corruptHistories(t, filepath.Join(resultDir, "history"))
			}
		})
	}
}

func TestBenchDetectsReorderedPipelinedRead(t *testing.T) {
	need.FullSuite(t)
	need.Cluster(t)
	t.Setenv(faultEnv, "1")
	dir := filepath.Join(t.TempDir(), faultPipeline)
	scenario := dir + ".yaml"
	resultDir := filepath.Join(dir, "result")
	text := walPrefillYAML +
		"name: faulty\nnodes: 1\nload: {rate: 100/s, keys: 8, read_share: 0.5, timeout: 5s}\nwarmup: 0s\n" +
		"steady: 2s\nsafety: {duration: 1ms}\nfaults: [{kind: power-loss}]\ntrial: {watch: 200ms, recover: 2m}\n"
	if err := errors.Join(os.Mkdir(dir, 0o755), os.WriteFile(scenario, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}

	for _, output := range []string{
		wantRun(t, int(exit.Unsafe), "[pipeline-reordered]", "bench", "-q", "-o", resultDir, scenario),
		wantRun(t, int(exit.Unsafe), "pipeline order: violation", "check", resultDir),
	} {
		if !strings.Contains(output, "read no value") || !strings.Contains(output, "; it missed the write of #") ||
			strings.Contains(output, "not linearizable") || strings.Contains(output, "linearizable: violation") {
			t.Errorf("want a report of the reordered pipelined read, and no linearizability violation, got\n%s", output)
		}
	}
}

// corruptHistories removes and corrupts the history files, and verifies that raftmark check detects each change.
func corruptHistories(t *testing.T, historyDir string) {
	t.Helper()
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(historyDir, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(historyDir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	logs := read("logs.csv")
	wantRun(t, int(exit.Inconclusive), "verdict: unknown", "check", "--max-ops", "5", historyDir)
	if err := os.Remove(filepath.Join(historyDir, "SHA256SUMS")); err != nil {
		t.Fatal(err)
	}

	wantRun(t, int(exit.OK), "verdict: ok", "check", historyDir)
	lines := strings.SplitAfter(logs, "\n")
	lastRow := strings.Split(lines[3], ",") // line 0 is the header, so this is the last of the three nodes
	lastRow[6] = strings.Repeat("0", 64)
	write("logs.csv", strings.Join(append(lines[:3:3], strings.Join(lastRow, ",")), ""))
	wantRun(t, int(exit.Unsafe), "hold different entries", "check", historyDir)
	write("logs.csv", strings.Join(lines[:3], ""))
	wantRun(t, int(exit.Inconclusive), "2 of 3 nodes answered", "check", historyDir)
	if err := os.Remove(filepath.Join(historyDir, "logs.csv")); err != nil {
		t.Fatal(err)
	}
	wantRun(t, int(exit.Inconclusive), "has the logs of 0 of 1 runs", "check", "--json", historyDir)
}
