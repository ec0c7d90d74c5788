package telemetry

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Schema identifies the encoding version of a [Journal].
const Schema = "raftmark.journal/1"

// Kind identifies a series of [Mark] values, which are timestamped measurements.
type Kind string

// The stages of a commit. Each mark covers the log entries after those of the previous mark, up to Mark.Index.
// If the limit of a Held mark was admission control, the mark is repeated with the leader's own ID as the peer.
const (
	Proposed  Kind = "proposed"  // from the proposal until the leader's event loop dequeued it
	Held      Kind = "held"      // like Proposed, for proposals that a limit delayed at least once
	Sent      Kind = "sent"      // per follower: from the start of the event loop iteration until the send
	Received  Kind = "received"  // the follower's transport delivered the entries
	Wrote     Kind = "wrote"     // the log write, including its fsync
	Acked     Kind = "acked"     // per follower: the leader's transport delivered the acknowledgement
	Committed Kind = "committed" // the leader's event loop saw the quorum's acknowledgements
	Applied   Kind = "applied"   // the Apply call on the leader's state machine
)

// The clients' load.
const (
	// Appended is a batch of proposals. Mark.Index is its last entry, and Mark.Term holds its size in bytes.
	Appended Kind = "appended"
	// ReadConfirmed and ReadServed last from the arrival of a batch's first read until a quorum confirmed the leader, and
	// until the read index was applied. Mark.Index holds the number of reads. ReadConfirmed is omitted if the
	// index was applied already.
	ReadConfirmed Kind = "read-confirmed"
	ReadServed    Kind = "read-served"
	// LargeWrite and LargeRead are single requests of at least [LargeBytes]. Mark.Index holds the size in bytes.
	LargeWrite Kind = "large-write"
	LargeRead  Kind = "large-read"
)

// LargeBytes is the size from which a request is recorded individually.
const LargeBytes = 32 << 10

// Background activities and pauses. Their marks use only At and Until, except for [IsFlush].
const (
	Compaction Kind = "compaction"  // a background flush or compaction in a storage engine
	WriteStall Kind = "write-stall" // a storage engine delayed writes because of a flush or compaction
	Snapshot   Kind = "snapshot"    // background work: persisting the state machine, or reading or storing a snapshot
	Truncation Kind = "truncation"  // the log writer removed the entries that a snapshot covers
	View       Kind = "view"        // the state machine created a snapshot view, or was restored from a snapshot
	Pause      Kind = "pause"       // the process was paused, as shown by an overdue sample
	SlowWrite  Kind = "slow-write"  // a [Wrote] mark of at least slowWrite; only in [Recorder.Activities]
)

// IsFlush is the Mark.Term of a [Compaction] that was a flush.
const IsFlush = 1

const slowWrite = 10 * time.Millisecond

// Counters. Mark.Index holds the increase between At and Until, in nanoseconds unless noted.
const (
	RunQueue    Kind = "run-queue"   // time waiting for a CPU, summed over the process's threads
	CPUTime     Kind = "cpu-time"    // time on a CPU, summed over the process's threads
	GC          Kind = "gc"          // GC pauses, assists and dedicated workers, divided by GOMAXPROCS
	Throttled   Kind = "throttled"   // wall time throttled by the CPU quota of the cgroup or of an ancestor
	Steal       Kind = "steal"       // CPU time stolen by the hypervisor, averaged over the CPUs
	HostBusy    Kind = "host-busy"   // non-idle time of the host, averaged over the CPUs
	IOPressure  Kind = "io-pressure" // time in which at least one task on the host waited for I/O
	Retransmits Kind = "retransmits" // number of TCP segments retransmitted and QUIC packets lost, to all peers
	// Congested is per follower: time in which packet loss kept the congestion window too small for the entries to send.
	Congested Kind = "congested"
)

// Mark records one commit stage, activity or counter sample. Its times are on the host's monotonic clock.
type Mark struct {
	Term, Index uint64
	At, Until   time.Duration
}

// Series holds the marks of one kind, oldest first.
type Series struct {
	Kind  Kind   `json:"kind"`
	Peer  uint64 `json:"peer,omitempty"`
	Count int    `json:"count"`
	Marks []Mark `json:"-"`
}

// Journal holds what one process recorded in an interval.
type Journal struct {
	Schema string `json:"schema"`
	Node   uint64 `json:"node"` // node ID, or 0 for the load generator
	// The journal has all commit stage marks between From and Now.
	From time.Duration `json:"from_ns"`
	Now  time.Duration `json:"now_ns"`
	// Fill is the largest fraction of any ring buffer that this journal's marks occupy. A reader derives its polling
	// interval from Fill.
	Fill float64 `json:"fill"`
	// Slowest is the longest time from a proposal until it was applied.
	Slowest  time.Duration `json:"slowest_ns"`
	Voters   []uint64      `json:"voters,omitempty"` // empty during joint consensus
	Measured []Kind        `json:"measured"`         // the counters that this platform provides
	Series   []Series      `json:"series"`
}

// Encode returns one line of JSON, followed by the marks of each series. A mark is four varints: the deltas of Term,
// Index and At from the previous mark, and Until - At. The marks are binary to keep encoding cheap during a benchmark.
func (j *Journal) Encode() []byte {
	header := *j
	marks := 0
	header.Schema = Schema
	header.Series = make([]Series, len(j.Series))
	for i, s := range j.Series {
		s.Count = len(s.Marks)
		header.Series[i], marks = s, marks+s.Count
	}

	line, _ := json.Marshal(header) // cannot fail: the header has only finite numbers and strings
	out := append(append(make([]byte, 0, len(line)+1+10*marks), line...), '\n')
	for _, s := range j.Series {
		var last Mark
		for _, m := range s.Marks {
			out = binary.AppendVarint(out, int64(m.Term-last.Term))
			out = binary.AppendVarint(out, int64(m.Index-last.Index))
			out = binary.AppendVarint(out, int64(m.At-last.At))
			out = binary.AppendVarint(out, int64(m.Until-m.At))
			last = m
		}
	}

	return out
}

// DecodeHeader decodes a journal without its marks.
func DecodeHeader(data []byte) (j Journal, err error) {
	line, _, _ := bytes.Cut(data, []byte("\n"))
	if err := json.Unmarshal(line, &j); err != nil {
		return Journal{}, fmt.Errorf("decode journal: %w", err)
	}
	if j.Schema != Schema {
		return Journal{}, fmt.Errorf("decode journal: schema %.40q, want %q", j.Schema, Schema)
	}
	return j, nil
}

var errTruncated = errors.New("decode journal: the marks are truncated")

// Decode is the inverse of [Journal.Encode].
func Decode(data []byte) (Journal, error) {
	j, err := DecodeHeader(data)
	if err != nil {
		return Journal{}, err
	}

	_, rest, _ := bytes.Cut(data, []byte("\n"))
	for i := range j.Series {
		s := &j.Series[i]
		if s.Count < 0 || s.Count > len(rest)/4 {
			return Journal{}, errTruncated
		}
		s.Marks = make([]Mark, s.Count)

		var last Mark
		for k := range s.Marks {
			var v [4]int64
			for f := range v {
				var n int
				v[f], n = binary.Varint(rest)
				if n <= 0 {
					return Journal{}, errTruncated
				}
				rest = rest[n:]
			}
			at := last.At + time.Duration(v[2])
			last = Mark{last.Term + uint64(v[0]), last.Index + uint64(v[1]), at, at + time.Duration(v[3])}
			s.Marks[k] = last
		}
	}

	return j, nil
}

// slowest returns the longest time from the start of a Proposed mark to the end of the Applied mark that covers its
// entries.
func slowest(proposed, applied []Mark) (longest time.Duration) {
	for _, p := range proposed {
		for len(applied) > 0 && applied[0].Index < p.Index {
			applied = applied[1:]
		}
		if len(applied) > 0 {
			longest = max(longest, applied[0].Until-p.At)
		}
	}
	return longest
}
