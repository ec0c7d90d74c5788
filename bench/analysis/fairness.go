package analysis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/quantity"
)

// whyUnranked says why a ratio compares the conditions of two arms instead of the arms, or returns "".
func whyUnranked(r *result.Result, c comparison) string {
	winner := armNamed(r, c.From)
	loser := armNamed(r, c.To)
	worse := c.to
	if (c.to.Value > c.from.Value) == KeyOf(*c.from).HigherIsBetter() {
		winner, loser = loser, winner
		worse = c.from
	}

	m := &r.Manifest
	otherSystem := SystemOf(m, winner).Name != SystemOf(m, loser).Name
	otherLibrary := winner.Config["system"] != loser.Config["system"] // in one process, without a system file
	timeout := ElectionTimeoutOf(m, winner)
	ofFault := KeyOf(*c.from).OfFault()
	crash := ofFault && faultkind.CrashesLeader(KeyOf(*c.from).At)
	closedLoop := len(winner.Closed) > 0 && !ofFault
	clientLimits := worse.Cause == result.ByClient || worse.Series.Flattered == finding.GeneratorLimit
	leadersDiffer := slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool {
		return f.Code == finding.LeaderUnplaced && (f.Arm == winner.Name || f.Arm == loser.Name) &&
			(ofFault || f.Values[finding.AfterFault] == nil)
	})
	workOmitted := slices.ContainsFunc(r.Summary.FindingsOf(winner.Name), func(f result.Finding) bool {
		return f.Code == finding.WorkUnfinished && concernsLevel(f, worse.Point)
	})

	switch {
	case leadersDiffer && KeyOf(*c.from).Definition().Timed():
		return "the leaders were in different or unknown places"
	case c.Metric == metric.Errors && otherSystem:
		return "the systems have different clients, whose retries decide what counts as an error"
	case ofFault && otherSystem && (timeout == "" || timeout != ElectionTimeoutOf(m, loser)):
		return "the election timeouts differ or are unknown"
	case crash && hasDisconnectHints(winner) && (otherSystem || otherLibrary):
		return "raftmark's disconnect hints skip its election timeout"
	case ofFault && otherSystem && worse.Sample.Slack > 0:
		return "the load is too sparse to resolve the longer outage"
	case c.Metric == metric.PeakMemory && (!FillsCaches(winner) || !FillsCaches(loser)):
		return "the load stored too little data to fill the caches"
	case closedLoop && clientLimits:
		return "the client may be the limit"
	case closedLoop && otherSystem && Unflushed(m, winner):
		return "the runs were too short to include a flush"
	case closedLoop && workOmitted && (c.Metric == metric.Throughput || c.Metric == metric.CPU):
		return "the better value omits some background work"
	}
	return ""
}

// concernsLevel reports whether a finding applies to the value of a load level. A finding without a number of clients
// applies to every level, and the peak and the mean over all loads depend on every level. A finding about a rate of the
// open loop applies to none.
func concernsLevel(f result.Finding, level string) bool {
	if f.Values[finding.OpenRate] != nil {
		return false
	}

	clients, located := f.Values["clients"]
	return !located || !strings.HasPrefix(level, "proposers=") ||
		strings.HasPrefix(level, fmt.Sprintf("proposers=%v,", clients))
}

func hasDisconnectHints(arm *result.Arm) bool {
	raft, _ := arm.Config["raft"].(map[string]any)
	own := arm.Config["system"] == "raftmark" || arm.Config["placement"] == "testbed" // other libraries ignore the key
	return own && raft["disconnect_hints"] == true
}

func armNamed(r *result.Result, name string) *result.Arm {
	return &r.Summary.Arms[slices.IndexFunc(r.Summary.Arms, func(a result.Arm) bool { return a.Name == name })]
}

// ElectionTimeoutOf returns the election timeout that an arm's system file states, or "".
func ElectionTimeoutOf(m *result.Manifest, arm *result.Arm) string {
	if ms := SystemOf(m, arm).Vars["election_timeout"]; ms != "" {
		return ms + " ms"
	}
	return ""
}

// FillsCaches reports whether a run of the arm stored more data than a node used memory. Otherwise the caches may still
// have been growing, and the memory use shows only what a node allocates at its start. This test needs no knowledge of
// the system's caches.
func FillsCaches(arm *result.Arm) bool {
	stored := StoredBytes(arm)
	return arm.Steady != nil && stored > 0 && stored >= arm.Steady.PeakMemoryBytes
}

// Unflushed reports whether the runs of an arm stored less than its system buffers before it flushes its state.
func Unflushed(m *result.Manifest, arm *result.Arm) bool {
	system := SystemOf(m, arm)
	buffered := StoredBytes(arm) + storedValues(arm)*float64(system.EntryBytes)
	return arm.Safety.Acked > 0 && buffered < float64(system.FlushBytes)
}

// StoredBytes returns the size of the values that an average run left in the store, or 0 if it is unknown.
func StoredBytes(arm *result.Arm) float64 {
	payload, _ := quantity.Bytes(loadSetting(arm, "payload")) // 0 if unknown
	return storedValues(arm) * float64(payload)
}

// storedValues returns the number of those values.
func storedValues(arm *result.Arm) float64 {
	runs := max(1, len(arm.SteadyRuns), len(arm.ClosedRuns))
	if arm.Saturation != nil {
		runs = max(runs, len(arm.Saturation.Runs))
	}

	number := func(key string) float64 {
		n, _ := quantity.Number(loadSetting(arm, key)) // 0 if unknown
		return n
	}
	values := float64(arm.Safety.Acked) / float64(runs)
	if len(arm.Open) > 0 { // its writes came after the closed loop
		var closed int64
		for _, p := range ClosedPoints(arm) {
			closed += p.N
		}
		values = min(values, float64(closed)*(1-number("read_share"))/float64(runs))
	}

	newKeys := slices.Contains([]string{"sequential", "hashed"}, loadSetting(arm, "key_dist"))
	if !newKeys || number("incr_share")+number("cas_share")+number("hot_share") > 0 {
		values = min(values, number("keys"))
	}
	return values
}

// loadSetting returns a key of the arm's load as text, or "".
func loadSetting(arm *result.Arm, key string) string {
	if load, _ := arm.Config["load"].(map[string]any); load[key] != nil {
		return fmt.Sprint(load[key])
	}
	return ""
}
