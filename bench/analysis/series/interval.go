package series

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
)

// Schema identifies the format of a line.
const Schema = "raftmark.series/1"

// RecordedFrom is the planned length from which a run appends to result.SeriesFile.
const RecordedFrom = time.Minute

// LongRun is the length from which a run is about its course over time. That course leads the report, and neither a
// drift nor a disturbance discards the run.
const LongRun = 5 * time.Minute

// Interval describes a few seconds of a run. An operation belongs to the interval in which it completed.
type Interval struct {
	Schema string `json:"schema"`
	Arm    int    `json:"arm"` // the index in summary.json
	Run    int    `json:"run"`
	Span
	// Responses is an encoded [NewHistogram] of the acknowledged operations.
	Responses string `json:"responses"`
	NotOK     int64  `json:"not_ok"` // failed, unknown or shed
	// Slowest lasts from the intended start to the end of the slowest operation that was sent.
	Slowest      Span       `json:"slowest"`
	SlowestLagUs int64      `json:"slowest_lag_us"` // its send lag
	Nodes        []Node     `json:"nodes,omitempty"`
	Activities   []Activity `json:"activities,omitempty"`

	responses *hdrhistogram.PackedHistogram
}

// Span is a range of time in microseconds on the arm's clock.
type Span struct {
	FromUs int64 `json:"from_us"`
	ToUs   int64 `json:"to_us"`
}

// Us returns the length of the span.
func (s Span) Us() int64 { return s.ToUs - s.FromUs }

// Overlap returns the length of the time that two spans share.
func (s Span) Overlap(o Span) int64 { return max(0, min(s.ToUs, o.ToUs)-max(s.FromUs, o.FromUs)) }

// Node is the state of a node at the end of an interval.
type Node struct {
	ID          uint64 `json:"id"`
	PID         int    `json:"pid"`          // changes at a restart; 0 if the node is down
	MemoryBytes int64  `json:"memory_bytes"` // resident set size
	DiskBytes   int64  `json:"disk_bytes"`
}

// Kind is a kind of [Activity].
type Kind string

// The kinds of activity.
const (
	Fault      Kind = "fault"    // a trial or an operational step, until the cluster has recovered
	Election   Kind = "election" // the term rose during the interval
	Flush      Kind = "flush"
	Compaction Kind = "compaction"
	Snapshot   Kind = "snapshot" // also the truncation of the log that follows
	WriteStall Kind = "write-stall"
	SlowWrite  Kind = "slow-log-write"
	GC         Kind = "gc"
	Pause      Kind = "pause" // the node's process was stopped or had no CPU
	HostPause  Kind = "host-pause"
	HostBusy   Kind = "host-busy"
	DiskStall  Kind = "disk-stall"
	Collection Kind = "collection" // the benchmark read the records of the steady phase
)

// Activity sums up the occurrences of one kind on one node that ended in an interval.
type Activity struct {
	Kind   Kind   `json:"kind"`
	Node   uint64 `json:"node,omitempty"` // 0 for the cluster or the host
	Name   string `json:"name,omitempty"` // of the fault or step
	Count  int    `json:"count"`
	BusyUs int64  `json:"busy_us"`
	// Spans has up to spansMax occurrences: those during the slowest operation, and then the longest.
	Spans []Span `json:"spans"`
}

const spansMax = 4

// Add records the occurrences of an activity. Slowest must be set.
func (i *Interval) Add(a Activity, spans ...Span) {
	if len(spans) == 0 {
		return
	}
	for _, s := range spans {
		a.Count, a.BusyUs = a.Count+1, a.BusyUs+s.Us()
	}
	a.Spans = slices.SortedStableFunc(slices.Values(spans), func(x, y Span) int {
		return cmp.Or(cmp.Compare(y.Overlap(i.Slowest), x.Overlap(i.Slowest)), cmp.Compare(y.Us(), x.Us()))
	})[:min(len(spans), spansMax)]
	i.Activities = append(i.Activities, a)
}

// Faulty reports whether a fault or an operational step was active during the interval.
func (i *Interval) Faulty() bool {
	return slices.ContainsFunc(i.Activities, func(a Activity) bool { return a.Kind == Fault })
}

// ResponseMax is the largest response time that a histogram holds.
const ResponseMax = 10 * time.Minute

// NewHistogram returns an empty histogram of response times in microseconds, with a precision of 1%.
func NewHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, ResponseMax.Microseconds(), 2)
}

// Line returns the interval's line of the file, with the given response times.
func (i Interval) Line(responses *hdrhistogram.Histogram) ([]byte, error) {
	encoded, err := responses.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		return nil, err
	}
	i.Schema, i.Responses = Schema, string(encoded)
	line, err := json.Marshal(i)
	return append(line, '\n'), err
}

// Read returns the intervals of each arm of a result, in order. An arm without a long run has none.
func Read(r *result.Result) ([][]Interval, error) {
	data, err := result.ReadFile(filepath.Join(r.Dir, result.SeriesFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return decode(data, len(r.Summary.Arms))
}

// decode ignores an incomplete last line, which a killed benchmark can leave. A run that was repeated starts again at
// the same time, and replaces the discarded one.
func decode(data []byte, arms int) ([][]Interval, error) {
	all := make([][]Interval, arms)
	number := 0
	for line := range bytes.Lines(data[:bytes.LastIndexByte(data, '\n')+1]) {
		number++
		i, err := decodeLine(line, arms)
		if err != nil {
			return nil, &result.FileError{File: result.SeriesFile, Line: number, Err: err}
		}
		kept := all[i.Arm]
		if n := len(kept); n > 0 && kept[n-1].ToUs > i.FromUs {
			kept = slices.DeleteFunc(kept, func(k Interval) bool { return k.Run == i.Run || k.ToUs > i.FromUs })
		}
		all[i.Arm] = append(kept, i)
	}

	return all, nil
}

func decodeLine(line []byte, arms int) (i Interval, err error) {
	switch err := json.Unmarshal(line, &i); {
	case err != nil:
		return i, err
	case i.Schema != Schema:
		return i, fmt.Errorf("%w %.40q: this version reads %s", result.ErrSchema, i.Schema, Schema)
	case i.Arm < 0 || i.Arm >= arms:
		return i, fmt.Errorf("arm %d: want 0 to %d", i.Arm, arms-1)
	case i.FromUs < 0 || i.ToUs <= i.FromUs:
		return i, fmt.Errorf("from_us %d, to_us %d: want 0 <= from_us < to_us", i.FromUs, i.ToUs)
	case i.NotOK < 0:
		return i, fmt.Errorf("not_ok %d: want at least 0", i.NotOK)
	}

	if i.responses, err = hdrhistogram.DecodePacked([]byte(i.Responses)); err != nil {
		return i, fmt.Errorf("responses: %w", err)
	}
	return i, nil
}
