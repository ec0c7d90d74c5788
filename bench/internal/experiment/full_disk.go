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
	i := slices.IndexFunc(found, func(f result.Finding) bool { return f.Code == finding.DiskFull })
	if i < 0 || e.Last == nil || e.Scenario.Saturation != nil { // a search ends with a lower bound instead
		return nil
	}

	where := "where they store their data"
	if host, ok := found[i].Values[finding.Host].(string); ok {
		where = "on host " + host + ", or give it another directory with --hosts HOST:/DIR"
	}
	return fmt.Errorf("%w: less than the nodes' reserve is free: free disk space %s", ErrDiskFull, where)
}
