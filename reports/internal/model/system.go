package model

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
)

// SystemOf is [analysis.SystemOf] for an arm of the study.
func (s *Study) SystemOf(a *Arm) result.System { return analysis.SystemOf(&s.Manifest, &a.Arm) }

// ElectionTimeoutOf returns the election timeout that an arm's system file states, or "".
func (s *Study) ElectionTimeoutOf(a *Arm) string {
	if ms := s.SystemOf(a).Vars["election_timeout"]; ms != "" {
		return ms + " ms"
	}
	return ""
}

// StoredBytes returns the size of the values that an average run left in the store, or 0 if it is unknown.
func (a *Arm) StoredBytes() float64 {
	payload, _ := quantity.Bytes(a.Settings()["load.payload"]) // 0 if unknown
	return a.storedValues() * float64(payload)
}

// storedValues returns the number of those values.
func (a *Arm) storedValues() float64 {
	settings := a.Settings()
	runs := max(1, len(a.SteadyRuns), len(a.ClosedRuns))
	if a.Saturation != nil {
		runs = max(runs, len(a.Saturation.Runs))
	}

	values := float64(a.Safety.Acked) / float64(runs)
	newKeys := slices.Contains([]string{"sequential", "hashed"}, settings["load.key_dist"])
	if !newKeys || cmp.Or(settings["load.incr_share"], settings["load.cas_share"], settings["load.hot_share"]) != "" {
		keys, _ := strconv.ParseFloat(settings["load.keys"], 64) // 0 if unknown
		values = min(values, keys)
	}
	return values
}

// Unflushed reports whether the runs of an arm stored less than its system buffers before it flushes its state.
func (s *Study) Unflushed(a *Arm) bool {
	system := s.SystemOf(a)
	buffered := a.StoredBytes() + a.storedValues()*float64(system.EntryBytes)
	return a.Safety.Acked > 0 && buffered < float64(system.FlushBytes)
}
