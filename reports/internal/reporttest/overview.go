package reporttest

import (
	"errors"
	"path/filepath"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// Overview configures a synthetic result of "raftmark bench overview", which consists of several experiments (parts).
type Overview struct {
	Search resulttest.SaturationOptions
	// Standard is the verdict of the "standard" part. Loaded modifies the result of the "loaded" part.
	Standard result.Verdict
	Loaded   func(*result.Summary, *[]result.Trial)
}

// Write writes the overview to dir, and its parts to sibling directories.
func (o Overview) Write(dir string) error {
	index := overview.Index{Parts: map[string]string{}}
	part := func(name string) string {
		index.Parts[name] = "a-" + name
		return filepath.Join(dir, "..", index.Parts[name])
	}
	standard, loaded := Small(), Small()
	standard.Verdict, loaded.Arms, loaded.Amend = o.Standard, []string{"transport=tcp"}, o.Loaded
	return errors.Join(
		resulttest.Write(part(overview.Standard), standard), resulttest.WriteSaturation(part(overview.Throughput), o.Search),
		Matrix{Axes: []string{"batching=off,on", "pipelining=off,on", "rtt=0,10ms"}, Runs: 3}.Write(part(overview.Batching)),
		resulttest.Write(part(overview.Loaded), loaded), index.Write(dir),
	)
}
