//go:build linux

package main

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && (os.Args[1] == "serve" || os.Args[1] == "neighbor") {
		main()
	}
	need.TempOnDisk()
	os.Exit(m.Run())
}

// TestCountsAndVerdicts checks no time or rate, so its outcome does not depend on the host's load.
func TestCountsAndVerdicts(t *testing.T) {
	need.FullSuite(t)
	program := filepath.Join(t.TempDir(), "raftmark")
	build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, "../../cmd/raftmark")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build raftmark: %v\n%s", err, out)
	}

	cases := map[string]testCase{}
	for _, c := range allCases() {
		cases[c.name()] = c
	}

	for _, name := range []string{
		"lost-writes/load/builtin", "lost-writes/bench/http", "hits/load/builtin", "hits/load/resp",
		"only-reads/bench/builtin", "connections/bench/builtin", "gate-met/bench/builtin", "gate-missed/bench/builtin",
		"own-pauses/bench/resp", "quiet-part/bench/http", "suspended-loop/load/builtin",
		"suspended-trial/bench/builtin",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			need.Cluster(t)

			r := run{testCase: cases[name], program: program, dir: t.TempDir(), busy: true}
			r.execute(t.Context())
			if r.failed() {
				t.Errorf("\n%srepeat with: make accuracy ARGS='-busy -cases ^%s'", r.table(), name)
			}
		})
	}
}

func TestTruthOmitsTheWaitForAnEarlierReply(t *testing.T) {
	r := run{
		dir:    t.TempDir(),
		driver: builtin,
		check: func(r *run) {
			args := r.provideServer("-write 200ms -read 1ms")
			if r.err != nil {
				t.Fatal(r.err)
			}
			conn, err := net.Dial("tcp", args[1])
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = conn.Close() }()

			const key = "$14\r\nk:000000000001\r\n"
			_, err = io.WriteString(conn, "*3\r\n$3\r\nSET\r\n"+key+"$1\r\nv\r\n*2\r\n$3\r\nGET\r\n"+key)
			r.keepError(err)
			_, err = bufio.NewReader(conn).ReadString('v')
			r.keepError(err)
		},
	}

	r.execute(t.Context())

	truth, err := readRecord(r.path("record"))
	if r.err != nil || err != nil || len(truth) != 2 {
		t.Fatalf("got the record %v and the errors %v and %v, want two operations", truth, r.err, err)
	}

	onTheWire := (truth[1].Replied - truth[1].Arrived).Seconds() * 1e6
	if got := truth.reads().latency(50); got < 1000 || math.Round(onTheWire-got) != 199_000 {
		t.Errorf("got a true latency of %v µs for a reply after %v µs, want 199 ms less", got, onTheWire)
	}
}

func TestWrongNumbersMiss(t *testing.T) {
	for _, c := range []struct {
		tolerance       tolerance
		truth, reported float64
		busy, miss      bool
	}{
		{p50Tolerance, 1000, 1030, false, false},
		{p50Tolerance, 1000, 1031, false, true},
		{p50Tolerance, 20_000, 19_401, false, false},
		{p50Tolerance, 20_000, 19_399, false, true},
		{p99Tolerance, 1000, 1501, false, true},
		{p99Tolerance, 20_000, 22_001, false, true},
		{capacityTolerance, 1000, 949, false, true},
		{outageTolerance, 1000, 1006, false, true},
		{p50Tolerance, 1000, 9000, true, false},
		{p50Tolerance, 1000, math.NaN(), true, true},
		{exact, 1000, 1001, true, true},
		{exact, 0, math.NaN(), true, true},
	} {
		r := run{busy: c.busy}
		r.checkNumber("number", c.tolerance, c.truth, c.reported)
		if r.failed() != c.miss {
			t.Errorf("%+v: got %s", c, r.table())
		}
	}
}

func TestHostErrorRaisesOnlyTheMaximum(t *testing.T) {
	for reported, miss := range map[float64]bool{969: true, 1000: false, 1075: false, 1076: true, 1145: true} {
		var r run
		r.checkAboveHostError("p50", p50Tolerance, 1000, reported, 45)
		if r.failed() != miss || r.rows[0].error != fmt.Sprint(reported-1000) {
			t.Errorf("got %swant the whole error, and miss = %v", r.table(), miss)
		}
	}
}

func TestOnlyTheP99IsJudgedOnTheMedianRun(t *testing.T) {
	for _, c := range []struct {
		tolerance          tolerance
		errors, hostErrors [repeats]float64
		miss               bool
	}{
		{p99Tolerance, [...]float64{9000, 100, 0}, [repeats]float64{}, false},
		{p99Tolerance, [...]float64{0, 9000, 501}, [repeats]float64{}, true},
		{p99Tolerance, [...]float64{0, 0, math.NaN()}, [repeats]float64{}, true},
		{p50Tolerance, [...]float64{60, 70, 90}, [...]float64{45, 45, 60}, false},
		{p50Tolerance, [...]float64{60, 70, 76}, [...]float64{45, 45, 45}, true},
		{p50Tolerance, [...]float64{60, 70, 60}, [...]float64{45, 5, 45}, true},
		{p50Tolerance, [...]float64{145, 145, 145}, [...]float64{45, 900, 45}, true},
		{capacityTolerance, [...]float64{0, 0, -51}, [repeats]float64{}, true},
		{exact, [...]float64{0, 1, 0}, [repeats]float64{}, true},
	} {
		runs := 0
		r := run{
			dir: t.TempDir(),
			check: repeated(func(one *run) {
				one.checkAboveHostError("number", c.tolerance, 1000, 1000+c.errors[runs], c.hostErrors[runs])
				runs++
			}),
		}

		r.execute(t.Context())
		if r.err != nil || runs != repeats || r.failed() != c.miss {
			t.Errorf("%+v: got %d runs and %s", c, runs, r.table())
		}
	}
}

func TestMinimalClientIsNeverFasterThanTheTruth(t *testing.T) {
	const requests = 200
	var latencies []time.Duration
	r := run{
		dir: t.TempDir(),
		check: func(r *run) {
			address, _ := r.startServer("-read 1ms -write 20ms" + varied)
			var err error
			latencies, err = runMinimalClient(address, requests)
			r.keepError(err)
		},
	}

	r.execute(t.Context())

	truth, err := readRecord(r.path("record"))
	if r.err != nil || err != nil || len(truth) != requests || len(truth.writes()) != requests/2 {
		t.Fatalf("got %d operations and the errors %v and %v, want %d, half of them writes", len(truth), r.err, err, requests)
	}

	var observed []float64
	for _, latency := range latencies {
		observed = append(observed, latency.Seconds()*1e6)
	}

	for percent := 1; percent <= 100; percent++ {
		if got, want := percentile(observed, percent), truth.latency(percent); got < want {
			t.Errorf("p%d: got %v µs, want at least %v µs", percent, got, want)
		}
	}
}

func TestHostErrorsOmitTheWarmup(t *testing.T) {
	var truth record
	var latencies []time.Duration
	for i := range hostWarmupRequests + 10 {
		e := entry{Replied: time.Millisecond, Write: isClientWrite(i)}
		added := 40 * time.Microsecond
		if i < hostWarmupRequests {
			e.Replied = time.Second
		} else if e.Write {
			added = 50 * time.Microsecond
		}
		truth = append(truth, e)
		latencies = append(latencies, e.Replied+added)
	}

	if got := hostErrorsOf(latencies, truth); math.Round(got.read) != 40 || math.Round(got.write) != 50 {
		t.Errorf("got %+v, want 40 µs for reads and 50 µs for writes", got)
	}
}

func TestOnlyABusyHostExcusesAWithheldVerdict(t *testing.T) {
	for truth, whenBusy := range map[int][]int{0: {0, 5}, 3: {3, 4, 5}, 6: {6}} {
		for code := range verdicts {
			idle := run{exitCode: code}
			busy := run{exitCode: code, busy: true}
			idle.checkVerdict("idle", truth)
			busy.checkVerdict("busy", truth)
			if idle.failed() == (code == truth) || busy.failed() == slices.Contains(whenBusy, code) {
				t.Errorf("wrong outcome:\n%s%s", idle.table(), busy.table())
			}
		}
	}
}

func FuzzReadCommand(f *testing.F) {
	f.Add("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n")
	f.Add("*1\r\n$-1\r\n")
	f.Add("POST /SET/k HTTP/1.1\r\nContent-Length: 1\r\n\r\nv")
	f.Fuzz(func(t *testing.T, input string) {
		c, err := readCommand(bufio.NewReader(strings.NewReader(input)))
		if err == nil && len(c.key)+len(c.value) > len(input) {
			t.Errorf("got %+v, which is longer than the input", c)
		}
	})
}
