package experiment

import (
	"errors"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// ErrDiskFull stops an experiment whose disk is full. The rounds before that remain valid.
var ErrDiskFull = errors.New("the disk is full")

// checkNodesDisk returns an error if the findings of a run show a full disk, which would also invalidate the complete
// rounds. Only the nodes can report that of a remote host.
func (e *Experiment) checkNodesDisk(found []result.Finding) error {
	full := slices.ContainsFunc(found, func(f result.Finding) bool { return f.Code == finding.DiskFull })
	if !full || e.Last == nil || e.Scenario.Saturation != nil { // a search ends with a lower bound instead
		return nil
	}
	return fmt.Errorf("%w: less than the nodes' reserve is free: free disk space where they store their data", ErrDiskFull)
}
