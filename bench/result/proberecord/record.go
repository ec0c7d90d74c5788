package proberecord

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/module"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/textfile"
)

// The file name and schema version of a stored probe.
const (
	File   = "probe.json"
	Schema = "raftmark.probe/1"
)

// Probe is the result of measuring a server's critical path with injected delays.
type Probe struct {
	Schema  string            `json:"schema"`
	Started time.Time         `json:"started"`
	TookS   float64           `json:"took_s"`
	Host    string            `json:"host"`
	System  string            `json:"system"`
	Title   string            `json:"title"`
	Version string            `json:"version"`
	Vars    map[string]string `json:"vars,omitempty"` // non-default variables only
	Nodes   int               `json:"nodes"`
	Promise string            `json:"promise,omitempty"`
	// DelaysUs lists the injected delays, in microseconds.
	DelaysUs []int64 `json:"delays_us"`
	Rounds   int     `json:"rounds"`
	// Discarded counts the rounds that were dropped because a request failed or the leader changed.
	Discarded int    `json:"discarded"`
	Paths     []Path `json:"paths"` // Paths[0] is the write at the leader
	// LeaderDisk says whether a write waits for the leader's own disk. It is empty if that was not measured.
	LeaderDisk Answer     `json:"waits_for_leader_disk,omitempty"`
	Load       *Load      `json:"load"`
	PowerLoss  *PowerLoss `json:"power_loss"`
	Notes      []string   `json:"notes,omitempty"` // what was not measured, and why
	// Incomplete is set if the group commit or power loss phase failed. Notes contains the error.
	Incomplete bool `json:"incomplete,omitempty"`
}

// The enumerated types of a probe result.
type (
	Op      string
	Place   string
	Status  string
	Delayed string
	Answer  string
)

// Values of the enumerations.
const (
	Write Op = "write"
	Read  Op = "read"

	Leader   Place = "leader"
	Follower Place = "follower"
	AnyNode  Place = "node" // the system does not identify its leader

	Served  Status = "served"
	Refused Status = "refused" // the node rejected or redirected the request
	Failed  Status = "failed"  // the request failed with any other error

	Fsyncs         Delayed = "fsyncs"          // fsyncs on all nodes
	RoundTrips     Delayed = "round_trips"     // round trips between the nodes
	LeaderFsyncs   Delayed = "leader_fsyncs"   // fsyncs on the leader only
	FollowerFsyncs Delayed = "follower_fsyncs" // fsyncs on all followers

	Yes          Answer = "yes"
	No           Answer = "no"
	Inconclusive Answer = "inconclusive"
)

// Path is the critical path of one operation at one kind of node.
type Path struct {
	Op     Op      `json:"op"`
	At     Place   `json:"at"`
	Status Status  `json:"status"`
	Reply  string  `json:"reply,omitempty"` // the error, if the request was not served
	Counts []Count `json:"counts,omitempty"`
}

// Count is the number of sequential fsyncs or round trips on a critical path: the added latency divided by the injected
// delay.
type Count struct {
	Of Delayed `json:"of"`
	Estimate
	// ByDelay holds a separate estimate for each injected delay, relative to the latency without a delay.
	ByDelay []Estimate `json:"by_delay"`
	// RoundsUs holds, for each round, the latency without a delay, followed by the latency with each delay.
	RoundsUs [][]int64 `json:"rounds_us"`
}

// Estimate is a median with its 95% confidence interval.
type Estimate struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

// Load is the group commit measurement, in which closed-loop clients write while every fsync is delayed.
type Load struct {
	Clients int      `json:"clients"`
	DelayUs int64    `json:"delay_us"`
	Windows []Window `json:"windows"`
	// WritesPerFsync is nil if any window contains no fsync.
	WritesPerFsync *Estimate `json:"writes_per_fsync"`
}

// Window counts the acknowledged writes and the leader's fsyncs in one interval. Fsyncs of all files are included.
type Window struct {
	Writes int64 `json:"writes"`
	Fsyncs int64 `json:"fsyncs"`
}

// PowerLoss is the result of reading back the writes acknowledged immediately before all nodes lost power.
type PowerLoss struct {
	Acknowledged int `json:"acknowledged"`
	Checked      int `json:"checked"` // below Acknowledged if the cluster did not recover
	Lost         int `json:"lost"`
}

// Label returns the system's name, version and non-default settings, for display.
func (p *Probe) Label() string {
	var label strings.Builder
	label.WriteString(p.Title)
	if commit, err := module.PseudoVersionRev("v" + p.Version); err == nil {
		fmt.Fprintf(&label, " %.7s", commit)
	} else if p.Version != "unknown" {
		label.WriteString(" " + p.Version)
	}
	for _, name := range slices.Sorted(maps.Keys(p.Vars)) {
		label.WriteString(", " + name + "=" + p.Vars[name])
	}
	return label.String()
}

// Write returns the path of a write at the leader.
func (p *Probe) Write() *Path { return &p.Paths[0] }

// Name returns a description such as "write at the leader".
func (p *Path) Name() string {
	if p.At == Leader {
		return fmt.Sprintf("%s at the leader", p.Op)
	}
	return fmt.Sprintf("%s at a %s", p.Op, p.At)
}

// Count returns the count for the given kind of delay, or nil if it was not measured.
func (p *Path) Count(of Delayed) *Count {
	if i := slices.IndexFunc(p.Counts, func(c Count) bool { return c.Of == of }); i >= 0 {
		return &p.Counts[i]
	}
	return nil
}

// Open reads a stored probe. path is the file or the directory that contains it.
func Open(path string) (*Probe, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, File)
	}
	data, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	p, err := Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

// Parse decodes a probe, and recomputes its estimates from the samples.
func Parse(data []byte) (*Probe, error) {
	var p Probe
	err := json.Unmarshal(data, &p)
	switch {
	case p.Schema != Schema && (err == nil || p.Schema != ""):
		return nil, fmt.Errorf("schema %.40q, want %q", p.Schema, Schema)
	case err != nil:
		return nil, err
	case len(p.DelaysUs) < 2 || slices.Min(p.DelaysUs) <= 0 || p.DelaysUs[0] >= p.DelaysUs[len(p.DelaysUs)-1]:
		return nil, fmt.Errorf("delays_us: %v, want at least 2 increasing delays above 0", p.DelaysUs)
	case len(p.Paths) == 0 || p.Write().Op != Write:
		return nil, errors.New("paths: want a write as the first path")
	}

	for _, path := range p.Paths {
		for _, c := range path.Counts {
			if len(c.RoundsUs) < stats.MinSample(0.5) ||
				slices.ContainsFunc(c.RoundsUs, func(round []int64) bool { return len(round) != len(p.DelaysUs)+1 }) {
				return nil, fmt.Errorf("rounds_us of %.60q: want at least %d rounds of %d latencies", path.Name(),
					stats.MinSample(0.5), len(p.DelaysUs)+1)
			}
		}
	}

	p.Estimate()
	return &p, nil
}
