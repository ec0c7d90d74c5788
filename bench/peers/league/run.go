package league

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/study"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/outdir"
)

const (
	// serversDir holds the servers' data directories for the [Cell] that is being measured. After a failure, they are kept
	// until the next cell starts.
	serversDir = "servers"
	// logsDir keeps the servers' logs of each cell.
	logsDir = "logs"
)

// Options select what to measure and where to store the results.
type Options struct {
	Dir  string // created if missing
	Plan Plan
	// Begin, if not nil, is called before each cell with the number of finished cells and the total.
	Begin func(c Cell, finished, cells int)
	// Failed is called for a cell that could not be measured, and Run continues with the next cell. If Failed is nil, Run
	// returns the error.
	Failed func(c Cell, err error)
	// Report receives progress updates, as in bench.Options.
	Report func(bench.Update)
}

// kept returns the store of finished cells in dir.
func kept(dir string) study.Folder { return study.Folder{Path: dir, Kept: []string{result.TrialsFile}} }

// Left returns the cells that have no finished result in dir.
func (p Plan) Left(dir string) (left Plan, err error) {
	for _, c := range p {
		s, err := c.Scenario()
		if err != nil {
			return nil, err
		}
		done, err := kept(dir).Finished(c.Name(), s)
		if err != nil {
			return nil, fmt.Errorf("cell %s: %w", c.Name(), err)
		}
		if !done {
			left = append(left, c)
		}
	}
	return left, nil
}

// Run measures the unfinished cells until ctx is done. If another Run is using the directory, the error wraps
// [study.ErrLocked].
func Run(ctx context.Context, o Options) error {
	unlock, err := kept(o.Dir).Lock()
	if err != nil {
		return err
	}
	defer unlock()
	left, err := o.Plan.Left(o.Dir)
	if err != nil {
		return err
	}
	for i, c := range left {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if o.Begin != nil {
			o.Begin(c, len(o.Plan)-len(left)+i, len(o.Plan))
		}
		if err := o.measure(ctx, c); err != nil {
			err = fmt.Errorf("cell %s: %w", c.Name(), err)
			if o.Failed == nil || ctx.Err() != nil {
				return err
			}
			o.Failed(c, err)
		}
	}
	return nil
}

// measure starts the servers of a cell, and measures them.
func (o Options) measure(ctx context.Context, c Cell) (err error) {
	s, err := c.Scenario()
	if err != nil {
		return err
	}
	dir, err := outdir.Scratch(filepath.Join(o.Dir, serversDir))
	if err != nil {
		return err
	}
	options := testbed.Options{Product: c.Product, Dir: dir, Election: c.election(), Disks: c.Disks(), Hosts: c.Hosts()}
	servers, err := testbed.Start(ctx, options)
	if err != nil {
		return err
	}
	err = kept(o.Dir).Measure(ctx, c.Name(), bench.Options{Scenario: s, Servers: servers, Report: o.Report})
	if err = errors.Join(err, servers.Close(), keepLogs(dir, filepath.Join(o.Dir, logsDir, c.Name()))); err != nil {
		return err
	}
	return os.RemoveAll(dir)
}

// keepLogs hard-links the log files of one directory into another, in place of those with the same names.
func keepLogs(from, to string) error {
	entries, err := os.ReadDir(from)
	err = errors.Join(err, os.MkdirAll(to, 0o755))
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".log" {
			_ = os.Remove(filepath.Join(to, e.Name())) // if this fails, so does Link
			err = errors.Join(err, os.Link(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())))
		}
	}
	return err
}
