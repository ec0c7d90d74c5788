//go:build campaign

package launch

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/system/collect"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/report"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/live"
	"github.com/raftmark/raftmark/internal/localweb"
	"github.com/raftmark/raftmark/loadgen"
)

var (
	executable = flag.String("raftmark", "", "executable of the nodes")
	budget     = flag.Duration("budget", ab.DefaultBudget, "maximum time for measuring")
)

// monitoredCluster is a cluster that is monitored by a benchmark's live web page. The compared clusters take turns
// receiving the load, and the page is active only during this cluster's turns.
type monitoredCluster struct {
	*raftmark
	t      *testing.T
	board  *live.Board
	server *localweb.Server
	turns  int
}

var _ ab.Observer = (*monitoredCluster)(nil)

// Observe implements ab.Observer. A turn lasts about a second. In that time, the page polls the nodes twice, and a
// browser fetches the page's state once. In production, the page diagnoses the cluster for one second out of every ten.
// This test runs the diagnosis more often: in every eighth turn.
func (w *monitoredCluster) Observe() (loadgen.Recorder, func()) {
	stopWatching := w.board.Watch(w.Cluster, false)
	stopMeasuring := w.board.Measure()
	w.turns++
	var browser sync.WaitGroup
	browser.Go(func() {
		if err := w.fetchPageState(); err != nil {
			w.t.Error(err)
		}
		if w.turns%8 == 7 {
			w.board.Diagnose(w.t.Context(), w.Cluster, 700*time.Millisecond)
		}
	})
	return w.board, func() { browser.Wait(); stopWatching(); stopMeasuring() }
}

func (w *monitoredCluster) fetchPageState() error {
	request, err := http.NewRequestWithContext(w.t.Context(), http.MethodGet, w.server.URL()+"state", nil)
	if err != nil {
		return err
	}
	_, token, _ := strings.Cut(w.server.PrivateURL(), "#")
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := w.http.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("fetch the state: %s", response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}

// TestOverheadOfTheLivePage compares a cluster that the live page monitors against two unmonitored clusters.
func TestOverheadOfTheLivePage(t *testing.T) {
	board := live.NewBoard("")
	server, err := live.Serve(board, nil, "")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	o := ab.Options{Rounds: 3, Turn: 1100 * time.Millisecond}
	o.Limits.Named = map[string]float64{metric.ServiceP99: 0.05}
	checkNoOverhead(t, o, "tracing=on", func(c *raftmark) ab.Cluster {
		return &monitoredCluster{raftmark: c, t: t, board: board, server: server}
	})
}

// telemetryCluster is a cluster whose telemetry is collected, as in a benchmark.
type telemetryCluster struct {
	*raftmark
	collector *collect.Collector
}

// Close implements ab.Cluster.
func (r *telemetryCluster) Close() error {
	r.collector.Stop()
	return r.raftmark.Close()
}

// TestOverheadOfTelemetry compares a cluster that records telemetry against two clusters without tracing. The recording
// nodes keep sampling their counters while the other clusters are measured. The throughput metric therefore misses the
// cost of sampling, and the cpu metric overstates that cost.
func TestOverheadOfTelemetry(t *testing.T) {
	o := ab.Options{Rounds: ab.DefaultRounds, Turn: ab.DefaultTurn}
	o.Limits.Named = map[string]float64{metric.Throughput: 0.02}
	checkNoOverhead(t, o, "tracing=off", func(c *raftmark) ab.Cluster {
		var sources []collect.Source
		for _, n := range c.Nodes() {
			sources = append(sources, collect.Admin(n.AdminClient(), n.AdminAddr()))
		}
		return &telemetryCluster{c, collect.Start(t.Context(), sources)}
	})
}

// checkNoOverhead compares two configurations, and fails the test if the new one is a regression. The base
// configuration is a cluster with baseSetting. The new configuration is a default cluster that is passed through wrap.
func checkNoOverhead(t *testing.T, o ab.Options, baseSetting string, wrap func(*raftmark) ab.Cluster) {
	base, baseErr := NewPlan(DefaultScenario, "", []string{baseSetting})
	plan, err := NewPlan(DefaultScenario, "", nil)
	if err := errors.Join(baseErr, err); err != nil {
		t.Fatal(err)
	}

	o.Base = base.Starter(*executable)
	o.New = func(ctx context.Context, dir string) (ab.Cluster, error) {
		c, err := plan.Starter(*executable)(ctx, dir)
		if err != nil {
			return nil, err
		}
		return wrap(c.(*raftmark)), nil
	}

	o.Dir, o.Workload, o.Timeout = t.TempDir(), plan.Workload(), time.Duration(plan.Scenario.Load.Timeout)
	o.Open = ab.DefaultOpen
	o.Clients, o.Seed, o.Budget, o.Limits.All = ab.DefaultClients, 1, *budget, ab.DefaultLimit
	// Ignore the metrics that would count the wrapper's requests to the admin port as part of the cost of a commit.
	o.Limits.Ignored = []string{metric.Allocations, metric.AllocatedBytes, metric.Syscalls, metric.WrittenBytes}
	o.Progress = func(v ab.Verdict, elapsed time.Duration) { t.Log(report.Progress(v, elapsed)) }
	result, err := ab.Run(t.Context(), o)
	setup := report.Setup{Scenario: DefaultScenario, Clients: o.Clients, Seed: o.Seed, CPUs: runtime.NumCPU()}
	setup.Base.Name, setup.New.Name = baseSetting, t.Name()
	fmt.Print(report.New(setup, result, err).Text())
	if err != nil || result.Verdict.Outcome != ab.Pass {
		t.Errorf("got outcome %s and error %v, want a pass", result.Verdict.Outcome, err)
	}
}
