package stored

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/commands/ab"
	"github.com/raftmark/raftmark/internal/commands/ab/report"
	probe "github.com/raftmark/raftmark/internal/commands/probe/record"
	"github.com/raftmark/raftmark/internal/harness/systemfile"
	"github.com/raftmark/raftmark/internal/node/telemetry"
	"github.com/raftmark/raftmark/internal/testkit/race"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/server"
)

// The expected values in this file are those that the releases wrote or printed.

// eachRecentSample runs test for the releases that also stored a backup, a journal, a restored cluster and results.
func eachRecentSample(t *testing.T, test func(t *testing.T, sample string)) {
	t.Parallel()
	for _, sample := range race.Pick([]string{Third, Fourth}, []string{Fourth}) {
		t.Run(sample, func(t *testing.T) {
			t.Parallel()
			test(t, sample)
		})
	}
}

func sampleFile(t *testing.T, sample, name string) []byte {
	t.Helper()
	data, err := ReadFile(sample, name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func unpackedResults(t *testing.T, sample string) string {
	t.Helper()
	dir := t.TempDir()
	if err := Unpack(sample+resultsSuffix, dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestStoredSnapshotHasVersion2(t *testing.T) { eachRecentSample(t, snapshotHasVersion2) }

func snapshotHasVersion2(t *testing.T, sample string) {
	dir, _ := unpacked(t, sample)
	data, err := os.ReadFile(filepath.Join(dir, "node-4", "snapshot", "received.snap"))
	if err != nil || !bytes.HasPrefix(data, []byte("raftsnap\x02")) {
		t.Errorf("got %.9q, %v, want a snapshot of version 2 for TestStoredClusterOpensIntact", data, err)
	}
}

// Release ea6dfe55 restored its cluster without an index gap, and its RESTORED files have no source_index.
func TestStoredRestoredClusterOpensIntact(t *testing.T) { eachRecentSample(t, restoredClusterOpens) }

func restoredClusterOpens(t *testing.T, sample string) {
	dir, want := unpacked(t, sample+restoredSuffix)
	node, err := server.Start(server.Config{
		Cluster: "stored", Node: 3, DataDir: filepath.Join(dir, "node-3"), AdoptCopiedFolder: true,
		Peers: map[raft.NodeID]server.Peer{3: {Peer: "127.0.0.1:0"}}, Machine: server.MachineMem,
	})
	if err == nil {
		_ = node.Abort()
	}
	if !strings.Contains(fmt.Sprint(err), "was restored with machine pebble") {
		t.Errorf("got %v, want an error that names the state machine in RESTORED", err)
	}
	checkOpensIntact(t, dir, want)
}

func TestStoredBackupIsRestored(t *testing.T) { eachRecentSample(t, backupIsRestored) }

func backupIsRestored(t *testing.T, sample string) {
	want, err := ReadWant(sample)
	if err != nil {
		t.Fatal(err)
	}
	c := server.Config{
		Node: 1, DataDir: t.TempDir(), Peers: map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:0"}},
		ClientListener: listen(t), AdminListener: listen(t),
	}
	r, err := server.Restore(t.Context(), c, server.RestoreOptions{From: filepath.Join("testdata", sample, backupFile)})
	if err != nil || r.FromCluster != "stored" || r.FromClusterID.String() != want.ClusterID || r.Last.Index != 46 {
		t.Fatalf("got %+v, %v", r, err)
	}
	node := start(t, c)
	address := leader(t, map[uint64]*server.Node{1: node})
	if got := statusOf(node.AdminAddr()).Hash; got != want.StateHash {
		t.Errorf("state hash %s, want %s", got, want.StateHash)
	}
	for key, value := range want.Keys {
		want.Replies = append(want.Replies, Reply{"GET " + key, value})
	}
	for _, r := range want.Replies {
		if got, err := sendCommands(address, r.Command); err != nil || got != r.Reply {
			t.Errorf("%s: got %.80q, %v, want %.80q", r.Command, got, err, r.Reply)
		}
	}
}

func TestStoredJournalIsDecoded(t *testing.T) { eachRecentSample(t, journalIsDecoded) }

func journalIsDecoded(t *testing.T, sample string) {
	want := map[string]struct {
		series  int
		slowest time.Duration
	}{Third: {11, 21887398}, Fourth: {12, 14315297}}[sample]
	j, err := telemetry.Decode(sampleFile(t, sample, journalFile))
	if err != nil || j.Node != 1 || !slices.Equal(j.Voters, []uint64{1, 2, 3}) || len(j.Series) != want.series ||
		j.Slowest != want.slowest {
		t.Fatalf("got %+v, %v", j, err)
	}
	// The recorder made 26 writes, and the log then ended at index 29.
	for _, kind := range []telemetry.Kind{telemetry.Acked, telemetry.Committed, telemetry.Wrote} {
		i := slices.IndexFunc(j.Series, func(s telemetry.Series) bool { return s.Kind == kind })
		if i < 0 || len(j.Series[i].Marks) != 26 {
			t.Fatalf("no series %s with 26 marks in %+v", kind, j.Series)
		}
		for n, m := range j.Series[i].Marks {
			if m.Term != 2 || m.Index != uint64(4+n) || m.At < j.From || m.Until < m.At || m.Until > j.Now {
				t.Errorf("%s: mark %d is %+v, want term 2, index %d, within %d to %d", kind, n, m, 4+n, j.From, j.Now)
			}
		}
	}
}

func TestStoredSystemFilesAreLoaded(t *testing.T) { eachRecentSample(t, systemFilesAreLoaded) }

func systemFilesAreLoaded(t *testing.T, sample string) {
	dir := unpackedResults(t, sample)
	for file, want := range map[string]string{
		"starter":  "myserver http 1000",
		"etcd":     "etcd http 1000",
		"nats":     "nats process ",
		"raftmark": "raftmark resp 150",
		"redis":    "redis resp 30000",
	} {
		f, err := systemfile.Load(filepath.Join(dir, file+".yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Name + " " + f.Driver() + " " + f.Vars()["election_timeout"]; got != want {
			t.Errorf("%s: name, driver and election timeout are %q, want %q", file, got, want)
		}
		if !f.Supports(loadgen.Set) || !f.Supports(loadgen.Get) {
			t.Errorf("%s: cannot write and read", file)
		}
	}
}

func TestStoredOverviewIsRendered(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	r, err := reports.RenderVectors(filepath.Join(unpackedResults(t, Third), "overview"))
	if err != nil {
		t.Fatal(err)
	}
	// The knee, the rate with pipelining and the outage come from one part each. The fourth part is missing.
	for _, want := range []string{"1000 ops/s", "2360", "345 ms", "20261227T050901Z-failover-loaded"} {
		if !strings.Contains(r.Headline, want) {
			t.Errorf("no %q in:\n%s", want, r.Headline)
		}
	}
}

func TestStoredResultIsRead(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := filepath.Join(unpackedResults(t, Fourth), "standard")
	rendered, err := reports.RenderVectors(dir)
	if err != nil {
		t.Fatal(err)
	}
	// The outage, the read outage, the p50 and the acknowledged writes.
	for _, want := range []string{"572 ms", "644 ms", "55.4 ms", "0 of 480"} {
		if !strings.Contains(rendered.Headline, want) {
			t.Errorf("no %q in:\n%s", want, rendered.Headline)
		}
	}
	history, err := check.ReadFile(filepath.Join(dir, "history", "run1-transport-tcp.csv.gz"), check.ReadLimits{})
	if err != nil {
		t.Fatal(err)
	}
	if len(history.Ops) != 1019 {
		t.Errorf("the history has %d operations, want 1019", len(history.Ops))
	}
	all, err := diagnosis.Read(filepath.Join(dir, "telemetry.json.gz"))
	if err != nil || len(all) != 1 {
		t.Fatalf("got %d recordings, %v", len(all), err)
	}
	r := all[0]
	got := []int{r.Offered, r.Completed, r.Reads, r.Requests, len(r.ReadBody), len(r.Links), len(r.Nodes), len(r.Spans)}
	if want := []int{112, 130, 13, 99, 13, 2, 4, 266}; !slices.Equal(got, want) {
		t.Errorf("the telemetry has the counts %v, want %v", got, want)
	}
}

func TestStoredTelemetryIsRead(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(unpackedResults(t, Third), "overview", "20261227T050901Z-standard")
	all, err := diagnosis.Read(filepath.Join(dir, "telemetry.json.gz"))
	if err != nil || len(all) != 1 {
		t.Fatalf("got %d recordings, %v", len(all), err)
	}
	r := all[0]
	got := []int{r.Offered, r.Completed, r.Reads, r.Requests, len(r.Body), len(r.Slowest), len(r.Nodes), len(r.Spans)}
	if want := []int{110, 74, 14, 96, 96, 20, 4, 207}; r.Arm != "transport=tcp" || !slices.Equal(got, want) {
		t.Fatalf("arm %q has the counts %v, want %v", r.Arm, got, want)
	}
	slowest := r.Slowest[0]
	if c := slowest.Commit; slowest.Done-slowest.Intended != 319614 || c == nil || c.Leader != 3 || c.Index != 88 ||
		c.Write.Queued != 187309 || len(c.Paths) != 2 || c.Paths[0].Acked != 27800108954 {
		t.Errorf("the slowest request is %+v, with the commit %+v", slowest, c)
	}
}

func TestStoredProbeIsRead(t *testing.T) {
	t.Parallel()
	p, err := probe.Parse(sampleFile(t, Third+resultsSuffix, probe.File))
	if err != nil || p.Label() != "etcd 3.7.3" || len(p.Paths) != 4 || p.LeaderDisk != probe.Yes {
		t.Fatalf("got %+v, %v", p, err)
	}
	path := p.Paths[2]
	if c := path.Counts[1]; path.Op != probe.Write || path.At != probe.Follower || c.Of != probe.RoundTrips ||
		c.Estimate != (probe.Estimate{Value: 2.01, Low: 1.98, High: 2.02}) || len(c.RoundsUs) != 18 {
		t.Errorf("got %+v, want a write at a follower with 2.01 round trips", path)
	}
	if p.Load.WritesPerFsync.Value != 8.06 || *p.PowerLoss != (probe.PowerLoss{Acknowledged: 100, Checked: 100}) {
		t.Errorf("got the load %+v and the power loss %+v", p.Load, p.PowerLoss)
	}
}

func TestStoredComparisonIsRead(t *testing.T) { eachRecentSample(t, comparisonIsRead) }

func comparisonIsRead(t *testing.T, sample string) {
	dir := filepath.Join(unpackedResults(t, sample), "ab")
	data, err := os.ReadFile(filepath.Join(dir, report.ReportFile))
	if err != nil {
		t.Fatal(err)
	}
	// Scripts read ab.json, so today's report must still have each of its keys.
	var got report.Report
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	metrics := map[string]int{Third: 13, Fourth: 19}[sample]
	if err := decoder.Decode(&got); err != nil || got.Outcome != ab.Inconclusive || len(got.Metrics) != metrics {
		t.Fatalf("got %+v, %v", got, err)
	}
	blocks, err := report.ReadRounds(dir)
	if err != nil || len(blocks) != 1 {
		t.Fatalf("got %d blocks, %v", len(blocks), err)
	}
	rows := ab.Conclude(blocks, ab.Limits{All: 0.1}).Metrics
	for _, want := range got.Metrics {
		if !slices.ContainsFunc(rows, func(got ab.Row) bool {
			return got.Name == want.Name && math.Abs(got.Base-want.Base)+math.Abs(got.New-want.New) < 1e-6
		}) {
			t.Errorf("rounds.json does not give %+v: %+v", want, rows)
		}
	}
}
