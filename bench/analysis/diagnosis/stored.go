package diagnosis

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
)

// Schema identifies the format and version of the telemetry file.
const Schema = "raftmark.telemetry/1"

// File is the content of result.TelemetryFile, or of a saved observation of a running cluster.
type File struct {
	Schema     string      `json:"schema"`
	Recordings []Recording `json:"recordings"`
	// Only a saved observation has Settings and Notes.
	Settings Settings `json:"settings,omitempty"`
	Notes    []string `json:"notes,omitempty"`
}

// fileBytesMax limits the uncompressed size of a file.
const fileBytesMax = 256 << 20

// Encode returns the content of result.TelemetryFile.
func Encode(recordings []Recording) ([]byte, error) { return File{Recordings: recordings}.Encode() }

// Encode returns the file as gzip-compressed JSON.
func (f File) Encode() ([]byte, error) {
	var out bytes.Buffer
	zip := gzip.NewWriter(&out)
	f.Schema = Schema
	err := errors.Join(json.NewEncoder(zip).Encode(f), zip.Close())
	return out.Bytes(), err
}

// Read reads recordings in the format of [Encode] from a file whose name ends in .gz.
func Read(path string) ([]Recording, error) {
	data, err := result.ReadFile(strings.TrimSuffix(path, result.PackedSuffix))
	if err != nil {
		return nil, err
	}
	f, err := Decode(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	return f.Recordings, nil
}

// Decode is the inverse of [File.Encode]. It also accepts uncompressed JSON.
func Decode(data []byte) (f File, err error) {
	if zip, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
		if data, err = io.ReadAll(io.LimitReader(zip, fileBytesMax)); err != nil {
			return File{}, err
		}
	}

	err = json.Unmarshal(data, &f)
	if f.Schema != Schema && (err == nil || f.Schema != "") {
		return File{}, fmt.Errorf("schema %.40q, want %q", f.Schema, Schema)
	}
	if err != nil {
		return File{}, err
	}

	for i, r := range f.Recordings {
		if max(len(r.Body), len(r.ReadBody)) > bodyMax || max(len(r.Tail), len(r.ReadTail)) > tailMax ||
			len(r.Slowest) > slowestMax || len(r.Spans) > spansMax {
			return File{}, fmt.Errorf("recording %d: want at most %d, %d and %d requests in body, tail and slowest, and %d "+
				"spans", i+1, bodyMax, tailMax, slowestMax, spansMax)
		}
	}
	return f, nil
}

// Load returns a result's recordings by arm (benchmark configuration). If an arm has no node telemetry, as in results
// from earlier releases, Load falls back to the sampled timings of the commit stages.
func Load(r *result.Result) (map[string][]Recording, error) {
	stored, err := Read(filepath.Join(r.Dir, result.TelemetryFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	byArm := map[string][]Recording{}
	traced := map[string]bool{}
	for _, recording := range stored {
		byArm[recording.Arm] = append(byArm[recording.Arm], recording)
		traced[recording.Arm] = traced[recording.Arm] || recording.traced()
	}

	rows := slices.DeleteFunc(slices.Clone(r.Stages), func(row result.StageRow) bool {
		return traced[row.Arm] || row.Phase != "steady" || min(row.BatchedUs, row.CommitUs, row.AppliedUs) < 0
	})
	if len(rows) == 0 {
		return byArm, nil
	}

	followers, err := r.FollowerStages()
	if err != nil {
		return nil, err
	}

	for arm, requests := range requestsOfRows(rows, followers) {
		recording := Recording{Arm: arm, Sampled: true}
		recording.sample(requests, func(*Request) {})
		byArm[arm] = []Recording{recording}
	}
	return byArm, nil
}

// requestsOfRows converts stage samples to requests, by arm. The samples have no common clock, so all commits are given
// the same start time.
func requestsOfRows(rows []result.StageRow, followers []result.FollowerStageRow) map[string][]Request {
	type entry struct {
		arm         string
		run         int
		term, index uint64
	}

	const start Micros = 1
	at := func(us int64) Micros { return start + Micros(max(-1, us)) }

	// The samples do not record why an entry waited for the log writer. Assume the usual reason: the previous write.
	written := func(ready, from, to int64) Work {
		return Work{Queued: Micros(max(0, from-ready)), From: at(from), To: at(to)}
	}
	paths := map[entry][]Path{}
	for _, f := range followers {
		if key := (entry{f.Arm, f.Run, f.Term, f.Index}); f.SentUs >= 0 && f.AckedUs >= 0 {
			p := Path{Node: f.Node, Released: at(f.SentUs), Sent: at(f.SentUs), Acked: at(f.AckedUs)}
			if min(f.ReceivedUs, f.WritingUs, f.DurableUs) >= 0 {
				p.Received, p.Write = at(f.ReceivedUs), written(f.ReceivedUs, f.WritingUs, f.DurableUs)
			}
			paths[key] = append(paths[key], p)
		}
	}

	byArm := map[string][]Request{}
	for _, row := range rows {
		c := &Commit{
			Leader:    row.Node,
			Term:      row.Term,
			Index:     row.Index,
			Proposed:  start,
			Batched:   at(row.AppendedUs),
			Write:     written(row.AppendedUs, row.WritingUs, row.DurableUs),
			Quorum:    row.QuorumBy,
			Committed: at(row.CommitUs),
			Paths:     paths[entry{row.Arm, row.Run, row.Term, row.Index}],
			Apply:     Work{From: at(row.CommitUs), To: at(row.AppliedUs)},
		}

		if row.DurableUs <= row.AppliedUs { // otherwise the leader applied the entry before its fsync finished
			c.Apply.From = at(max(row.CommitUs, row.DurableUs))
		}

		slices.SortFunc(c.Paths, func(a, b Path) int { return cmp.Compare(a.Acked, b.Acked) })
		byArm[row.Arm] = append(byArm[row.Arm], Request{Intended: start, Sent: start, Done: c.Apply.To, Commit: c})
	}

	return byArm
}
