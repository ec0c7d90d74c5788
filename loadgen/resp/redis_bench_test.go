package resp

import (
	"bytes"
	"encoding/csv"
	"flag"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// redisTargets lists the servers against which redis-benchmark and loadgen are compared. The default is an in-process
// test server.
var redisTargets = flag.String("redis-targets", "", "addresses for BenchmarkBesideRedisBenchmark, comma separated")

const (
	comparisonRounds = 5
	roundDuration    = 2 * time.Second
	payloadBytes     = 128
	keyCount         = 10_000
)

// roundResult is the result of one tool (redis-benchmark or loadgen) in one round.
type roundResult struct{ perS, p50, p99 float64 } // latencies are in milliseconds

// BenchmarkBesideRedisBenchmark compares redis-benchmark with loadgen's closed loop on the same server, alternating
// them in ABBA order. Both send SETs of 128 B to 10,000 keys. It reports the median and the range over the rounds. Run
// it with -benchtime=1x, or use make bench-redis to run it against a cluster.
func BenchmarkBesideRedisBenchmark(b *testing.B) {
	tool, err := exec.LookPath("redis-benchmark")
	if err != nil {
		b.Fatalf("redis-benchmark: %v; it comes with the packages redis-tools (Debian) and redis (Homebrew)", err)
	}

	for _, clients := range []int{1, 16, 64} {
		b.Run(fmt.Sprintf("clients=%d", clients), func(b *testing.B) {
			target, addr := newComparisonTarget(b, clients)
			for range b.N {
				perS := measureClosedLoop(b, target, clients).perS // also serves as the warm-up
				requests := max(1000, int(perS*roundDuration.Seconds()))
				var redisResults, loadgenResults []roundResult
				for round := range comparisonRounds {
					if round%2 == 0 {
						redisResults = append(redisResults, measureRedisBenchmark(b, tool, addr, clients, requests))
					}
					loadgenResults = append(loadgenResults, measureClosedLoop(b, target, clients))
					if round%2 == 1 {
						redisResults = append(redisResults, measureRedisBenchmark(b, tool, addr, clients, requests))
					}
				}
				reportResults(b, "redis", redisResults)
				reportResults(b, "ours", loadgenResults)
				b.ReportMetric(0, "ns/op")
			}
		})
	}
}

// newComparisonTarget returns a Target with one connection per client, and the leader's address.
func newComparisonTarget(b *testing.B, clients int) (target *Target, addr string) {
	addrs := strings.Split(*redisTargets, ",")
	if *redisTargets == "" {
		server, err := resptest.Start()
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = server.Close() })
		addrs = []string{server.Addr()}
	}
	target, err := New(Options{Addrs: addrs, Conns: clients, Clock: clock.New()})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = target.Close() })
	if err := target.WaitReady(b.Context()); err != nil {
		b.Fatal(err)
	}
	return target, target.Leader()
}

func measureClosedLoop(b *testing.B, target *Target, clients int) roundResult {
	h := loadgen.NewHistograms()
	g, err := loadgen.New(loadgen.Options{
		Closed:   true,
		Clients:  clients,
		Duration: roundDuration,
		Clock:    target.clock,
		Seed:     uint64(target.clock.Now()),
		Workload: loadgen.Workload{PayloadBytes: payloadBytes, Keys: keyCount},
	}, target, h)
	if err != nil {
		b.Fatal(err)
	}
	if err := g.Run(b.Context()); err != nil {
		b.Fatal(err)
	}

	s := h.Stats()
	if s.OK != s.Offered || s.ServiceUs.P99 == nil {
		b.Fatalf("got %d successful operations out of %d, want no failures and enough samples for a p99", s.OK, s.Offered)
	}
	return roundResult{perS: s.AchievedPerS, p50: *s.ServiceUs.P50 / 1000, p99: *s.ServiceUs.P99 / 1000}
}

func measureRedisBenchmark(b *testing.B, tool, addr string, clients, requests int) (result roundResult) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		b.Fatal(err)
	}

	out, err := exec.CommandContext(b.Context(), tool, "-h", host, "-p", port, "-t", "set", "--csv",
		"-c", strconv.Itoa(clients), "-n", strconv.Itoa(requests), "-d", strconv.Itoa(payloadBytes),
		"-r", strconv.Itoa(keyCount)).Output()
	if err != nil {
		b.Fatalf("redis-benchmark: %v\n%s", err, out)
	}

	rows, err := csv.NewReader(bytes.NewReader(out)).ReadAll()
	if err != nil || len(rows) != 2 || len(rows[0]) != len(rows[1]) {
		b.Fatalf("cannot parse the output of redis-benchmark %q: %v", out, err)
	}

	for column, field := range map[string]*float64{
		"rps":            &result.perS,
		"p50_latency_ms": &result.p50,
		"p99_latency_ms": &result.p99,
	} {
		columnIndex := slices.Index(rows[0], column)
		if columnIndex < 0 {
			b.Fatalf("the output of redis-benchmark has no column %s, only %q", column, rows[0])
		}
		if *field, err = strconv.ParseFloat(rows[1][columnIndex], 64); err != nil {
			b.Fatal(err)
		}
	}
	return result
}

func reportResults(b *testing.B, client string, results []roundResult) {
	for unit, metric := range map[string]func(roundResult) float64{
		"ops/s":  func(result roundResult) float64 { return result.perS },
		"p50-ms": func(result roundResult) float64 { return result.p50 },
		"p99-ms": func(result roundResult) float64 { return result.p99 },
	} {
		values := make([]float64, len(results))
		for i, result := range results {
			values[i] = metric(result)
		}
		slices.Sort(values)
		b.ReportMetric(values[len(values)/2], client+"-"+unit)
		b.Logf("%s %s: median %.3f, from %.3f to %.3f in %d rounds", client, unit, values[len(values)/2], values[0],
			values[len(values)-1], len(values))
	}
}
