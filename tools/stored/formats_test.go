package stored

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/result"
	probe "github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/server"
)

// A sample is a set of files that an earlier release wrote, stored in testdata. The expected values in this file are
// the values that those releases wrote or printed.

// eachRecentSample runs test on the samples that the third and later releases wrote. Only these samples include a
// backup, a telemetry journal, a restored cluster and benchmark results.
func eachRecentSample(t *testing.T, test func(t *testing.T, sample string)) {
	t.Parallel()
	for _, sample := range race.Pick([]string{Third, Fourth, Fifth, Sixth, Seventh, Eighth, Ninth}, []string{Ninth}) {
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

func unpackResults(t *testing.T, sample string) string {
	t.Helper()
	dir := t.TempDir()
	if err := Unpack(sample+resultsSuffix, dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestStoredSnapshotHasFormatVersion2(t *testing.T) { eachRecentSample(t, checkSnapshotHasVersion2) }

func checkSnapshotHasVersion2(t *testing.T, sample string) {
	dir, _ := unpackSample(t, sample)
	data, err := os.ReadFile(filepath.Join(dir, "node-4", "snapshot", "received.snap"))
	if err != nil || !bytes.HasPrefix(data, []byte("raftsnap\x02")) {
		t.Errorf("got file header %.9q and error %v, want snapshot version 2, "+
			"so that TestStoredClusterOpensIntact covers that version", data, err)
	}
}

// Release ea6dfe55 restored clusters differently from later releases. Its sample has no gap in the log indexes, and no
// source_index field in the RESTORED files.
func TestStoredRestoredClusterOpensIntact(t *testing.T) {
	need.FullSuite(t)
	eachRecentSample(t, checkRestoredClusterOpens)
}

func checkRestoredClusterOpens(t *testing.T, sample string) {
	dir, want := unpackSample(t, sample+restoredSuffix)
	node, err := server.Start(server.Config{
		Cluster:        "stored",
		Node:           3,
		DataDir:        filepath.Join(dir, "node-3"),
		AdoptCopiedDir: true,
		Peers:          map[raft.NodeID]server.Peer{3: {Peer: "127.0.0.1:0"}},
		Machine:        server.MachineMem,
	})
	if err == nil {
		_ = node.Abort()
	}
	if !strings.Contains(fmt.Sprint(err), "was restored with machine pebble") {
		t.Errorf("start with a different state machine: got error %v, "+
			"want an error that names the state machine recorded in the RESTORED file", err)
	}
	checkOpensIntact(t, dir, want)
}

func TestStoredBackupIsRestored(t *testing.T) { eachRecentSample(t, checkBackupIsRestored) }

func checkBackupIsRestored(t *testing.T, sample string) {
	want, err := ReadWant(sample)
	if err != nil {
		t.Fatal(err)
	}

	c := server.Config{
		Node:           1,
		DataDir:        t.TempDir(),
		Peers:          map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:0"}},
		ClientListener: listen(t),
		AdminListener:  listen(t),
	}

	last := map[string]raft.Index{Third: 46, Fourth: 46, Fifth: 45, Sixth: 46, Seventh: 46, Eighth: 46, Ninth: 52}[sample]
	r, err := server.Restore(t.Context(), c, server.RestoreOptions{From: filepath.Join("testdata", sample, backupFile)})
	if err != nil || r.FromCluster != "stored" || r.FromClusterID.String() != want.ClusterID || r.Last.Index != last {
		t.Fatalf("Restore returned %+v and error %v, want the sample's cluster and last index %d", r, err, last)
	}

	node := start(t, c)
	address := leaderAddress(t, map[uint64]*server.Node{1: node})
	if got := statusOf(node.AdminAddr()).Hash; got != want.StateHash {
		t.Errorf("got state hash %s, want %s", got, want.StateHash)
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

func TestStoredJournalIsDecoded(t *testing.T) { eachRecentSample(t, checkJournalIsDecoded) }

func checkJournalIsDecoded(t *testing.T, sample string) {
	want := map[string]struct {
		series      int
		slowest     time.Duration
		term, first uint64 // of the first write
	}{
		Third:   {11, 21887398, 2, 4},
		Fourth:  {12, 14315297, 2, 4},
		Fifth:   {15, 170988814, 1, 3},
		Sixth:   {14, 32380657, 2, 4},
		Seventh: {15, 23952752, 2, 4},
		Eighth:  {9, 4481223, 2, 4},
		Ninth:   {11, 18346209, 2, 4},
	}[sample]

	j, err := telemetry.Decode(sampleFile(t, sample, journalFile))
	if err != nil || j.Node != 1 || !slices.Equal(j.Voters, []uint64{1, 2, 3}) || len(j.Series) != want.series ||
		j.Slowest != want.slowest {
		t.Fatalf("got journal %+v and error %v, want the recorded journal of node 1", j, err)
	}

	// The journal was recorded after 26 writes, at consecutive log indexes. Each write added one mark (timed event) to
	// each of these series.
	kinds := []telemetry.Kind{telemetry.Acked, telemetry.Committed, telemetry.Wrote}
	if sample == Fifth {
		kinds[0] = telemetry.Applied // its followers sent a 27th acknowledgement
	}

	for _, kind := range kinds {
		i := slices.IndexFunc(j.Series, func(s telemetry.Series) bool { return s.Kind == kind })
		if i < 0 || len(j.Series[i].Marks) != 26 {
			t.Fatalf("no series %s with 26 marks in %+v", kind, j.Series)
		}
		for n, m := range j.Series[i].Marks {
			index := want.first + uint64(n)
			if m.Term != want.term || m.Index != index || m.At < j.From || m.Until < m.At || m.Until > j.Now {
				t.Errorf("series %s: mark %d is %+v, want term %d, index %d and times between %d and %d", kind, n, m,
					want.term, index, j.From, j.Now)
			}
		}
	}
}

func TestStoredSystemFilesAreLoaded(t *testing.T) { eachRecentSample(t, checkSystemFilesAreLoaded) }

func checkSystemFilesAreLoaded(t *testing.T, sample string) {
	dir := unpackResults(t, sample)
	for file, want := range map[string]string{
		"starter":  "myserver http 1000",
		"etcd":     "etcd http 1000",
		"nats":     "nats process ",
		"raftmark": "raftmark resp 150",
		"redis":    "redis resp 30000",
	} {
		if file == "etcd" && slices.Contains([]string{Seventh, Eighth, Ninth}, sample) {
			want = "etcd grpc 1000"
		}

		f, err := systemfile.Load(filepath.Join(dir, file+".yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Name + " " + f.Driver(nil) + " " + f.Vars()["election_timeout"]; got != want {
			t.Errorf("%s: name, driver and election timeout are %q, want %q", file, got, want)
		}
		if !f.Supports(loadgen.Set) || !f.Supports(loadgen.Get) {
			t.Errorf("%s: the system file does not support both SET and GET", file)
		}
	}
}

func TestStoredOverviewIsRendered(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	r, err := reports.RenderVectors(filepath.Join(unpackResults(t, Third), "overview"))
	if err != nil {
		t.Fatal(err)
	}
	// An overview combines four benchmarks. The first three expected values are the maximum throughput, the throughput
	// with pipelining and the outage, each from a different benchmark. The fourth benchmark is missing from the sample, so
	// the headline must name the missing directory.
	for _, want := range []string{"1,000/s", "2,360", "345 ms", "20261227T050901Z-failover-loaded"} {
		if !strings.Contains(r.Headline, want) {
			t.Errorf("the headline does not contain %q:\n%s", want, r.Headline)
		}
	}
}

func TestStoredResultIsRead(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	// The headline has the write outage, the read outage, the median latency and the count of lost writes.
	checkResultIsRead(t, Fourth, []string{"572 ms", "644 ms", "55.4 ms", "0 of 480"}, 1019,
		[]int{112, 130, 13, 99, 13, 2, 4, 266})
	checkResultIsRead(t, Fifth, []string{"5.30 s", "5.42 s", "639 ms", "0 of 2,878"}, 6457,
		[]int{106, 92, 11, 95, 11, 2, 4, 260})
	checkResultIsRead(t, Sixth, []string{"231 ms", "391 ms", "≤ 6.58 ms", "0 of 475"}, 1009,
		[]int{110, 111, 13, 97, 13, 2, 4, 194})
	checkResultIsRead(t, Seventh, []string{"244 ms", "≤ 1.12 ms", "0 of 334"}, 703,
		[]int{110, 111, 14, 96, 14, 2, 4, 163})
	checkResultIsRead(t, Eighth, []string{"269 ms", "872 µs", "0 of 351"}, 742,
		[]int{111, 112, 14, 97, 14, 2, 4, 168})
	checkResultIsRead(t, Ninth, []string{"≤ 184 ms", "≤ 5.64 ms", "0 of 380"}, 805,
		[]int{110, 110, 14, 96, 14, 2, 4, 198})
}

func checkResultIsRead(t *testing.T, sample string, headline []string, operations int, telemetryCounts []int) {
	dir := filepath.Join(unpackResults(t, sample), "standard")
	renderedReport, err := reports.RenderVectors(dir)
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range headline {
		if !strings.Contains(renderedReport.Headline, want) {
			t.Errorf("the headline does not contain %q:\n%s", want, renderedReport.Headline)
		}
	}

	history, err := check.ReadFile(filepath.Join(dir, "history", "run1-transport-tcp.csv.gz"), check.ReadLimits{})
	if err != nil {
		t.Fatal(err)
	}
	if len(history.Ops) != operations {
		t.Errorf("the history has %d operations, want %d", len(history.Ops), operations)
	}

	recordings, err := diagnosis.Read(filepath.Join(dir, "telemetry.json.gz"))
	if err != nil || len(recordings) != 1 {
		t.Fatalf("got %d recordings and error %v, want one recording", len(recordings), err)
	}

	r := recordings[0]
	got := []int{r.Offered, r.Completed, r.Reads, r.Requests, len(r.ReadBody), len(r.Links), len(r.Nodes), len(r.Spans)}
	if !slices.Equal(got, telemetryCounts) {
		t.Errorf("got telemetry counts %v, want %v", got, telemetryCounts)
	}
}

func TestStoredSeriesIsRead(t *testing.T) {
	t.Parallel()
	checkSeriesIsRead(t, Fifth, 32,
		"2013144 µs, 30 not ok, slowest 3767671 µs, lag 2519 µs, 128524288 B, 4 activities")
	checkSeriesIsRead(t, Sixth, 31, "2002381 µs, 0 not ok, slowest 30764 µs, lag 43 µs, 125493248 B, 2 activities")
	checkSeriesIsRead(t, Seventh, 18, "2009318 µs, 0 not ok, slowest 31678 µs, lag 36 µs, 97898496 B, 7 activities")
	checkSeriesIsRead(t, Eighth, 31, "2000492 µs, 0 not ok, slowest 1588 µs, lag 11 µs, 137732096 B, 0 activities")
	checkSeriesIsRead(t, Ninth, 31, "2000893 µs, 0 not ok, slowest 15511 µs, lag 644 µs, 134459392 B, 2 activities")
}

func checkSeriesIsRead(t *testing.T, sample string, intervals int, wantFirst string) {
	dir := t.TempDir()
	if err := Unpack(sample+seriesSuffix, dir); err != nil {
		t.Fatal(err)
	}
	r, err := result.Open(filepath.Join(dir, "long"))
	if err != nil {
		t.Fatal(err)
	}
	arms, err := series.Read(r)
	if err != nil || len(arms) != 1 || len(arms[0]) != intervals || len(arms[0][0].Nodes) != 3 {
		t.Fatalf("got the intervals of %d arms and error %v, want one arm with %d, of three nodes", len(arms), err, intervals)
	}
	first := arms[0][0]
	got := fmt.Sprintf("%d µs, %d not ok, slowest %d µs, lag %d µs, %d B, %d activities", first.Us(), first.NotOK,
		first.Slowest.Us(), first.SlowestLagUs, first.Nodes[0].MemoryBytes, len(first.Activities))
	if got != wantFirst {
		t.Errorf("%s: got the first interval %s, want %s", sample, got, wantFirst)
	}
}

func TestStoredTelemetryIsRead(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(unpackResults(t, Third), "overview", "20261227T050901Z-standard")
	recordings, err := diagnosis.Read(filepath.Join(dir, "telemetry.json.gz"))
	if err != nil || len(recordings) != 1 {
		t.Fatalf("got %d recordings and error %v, want one recording", len(recordings), err)
	}
	r := recordings[0]
	got := []int{r.Offered, r.Completed, r.Reads, r.Requests, len(r.Body), len(r.Slowest), len(r.Nodes), len(r.Spans)}
	if want := []int{110, 74, 14, 96, 96, 20, 4, 207}; r.Arm != "transport=tcp" || !slices.Equal(got, want) {
		t.Fatalf("got arm %q and telemetry counts %v, want transport=tcp and %v", r.Arm, got, want)
	}
	slowest := r.Slowest[0]
	if c := slowest.Commit; slowest.Done-slowest.Intended != 319614 || c == nil || c.Leader != 3 || c.Index != 88 ||
		c.Write.Queued != 187309 || len(c.Paths) != 2 || c.Paths[0].Acked != 27800108954 {
		t.Errorf("got slowest request %+v with commit %+v, want the recorded values", slowest, c)
	}
}

// A probe measures a third-party system from outside, for example the number of round trips that a write takes.
func TestStoredProbeIsRead(t *testing.T) {
	t.Parallel()
	p, err := probe.Parse(sampleFile(t, Third+resultsSuffix, probe.File))
	if err != nil || p.Label() != "etcd 3.7.3" || len(p.Paths) != 4 || p.LeaderDisk != probe.Yes {
		t.Fatalf("got probe result %+v and error %v, want the recorded result for etcd 3.7.3", p, err)
	}
	path := p.Paths[2]
	if c := path.Counts[1]; path.Op != probe.Write || path.At != probe.Follower || c.Of != probe.RoundTrips ||
		c.Estimate != (probe.Estimate{Value: 2.01, Low: 1.98, High: 2.02}) || len(c.RoundsUs) != 18 {
		t.Errorf("got request path %+v, want a write sent to a follower that takes 2.01 round trips", path)
	}
	if p.Load.WritesPerFsync.Value != 8.06 || *p.PowerLoss != (probe.PowerLoss{Acknowledged: 100, Checked: 100}) {
		t.Errorf("got load %+v and power loss %+v, want 8.06 writes per fsync and 100 acknowledged and checked writes",
			p.Load, p.PowerLoss)
	}
}

func TestStoredIntervalsHaveUnixTimeAndPhases(t *testing.T) {
	t.Parallel()
	r, err := result.Open(filepath.Join(unpackResults(t, Ninth), "standard"))
	if err != nil {
		t.Fatal(err)
	}

	operations := map[string]int64{}
	var first time.Time
	for interval, err := range r.Intervals() {
		if err != nil {
			t.Fatal(err)
		}
		if first.IsZero() {
			first = time.Unix(0, int64(interval.From+interval.UnixOffset)).UTC()
		}
		operations[interval.Phase] += interval.Histogram.TotalCount()
	}

	const want = "2027-01-09T12:06:22.848Z map[leader-kill:227 settle:59 steady:110 unmeasured:1 warmup:25]"
	if got := fmt.Sprint(first.Format(time.RFC3339Nano), " ", operations); got != want {
		t.Errorf("got the start and the operations per phase %s, want %s", got, want)
	}
}

func TestStoredOverviewPartsOpen(t *testing.T) {
	t.Parallel()
	parts := []string{"batching-pipelining", "capacity", "failover-loaded", "latency", "standard", "sustained"}
	for _, part := range parts {
		if r := OverviewPart(t, Ninth, part); r.Manifest.Name != part || len(r.Summary.Arms) == 0 {
			t.Errorf("part %s: got the result %s with %d arms", part, r.Manifest.Name, len(r.Summary.Arms))
		}
	}
}
