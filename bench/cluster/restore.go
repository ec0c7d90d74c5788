package cluster

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/backup"
)

// Restore creates a new local cluster in o.Dir, which must be missing or empty, and restores every node from the given
// source; see server.Restore. [Start] then starts that cluster. After an error, o.Dir is unchanged.
func Restore(ctx context.Context, o Options, from server.RestoreOptions) (r server.Restored, err error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return r, err
	}

	if o.Network != nil || from.DryRun {
		return r, server.ConfigError{Err: errors.New("restore a local cluster: Network or DryRun is set, want neither")}
	}
	if info, err := os.Stat(from.From); err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return r, server.ConfigError{Err: fmt.Errorf(
			"%s is not a regular file or a directory, and is read once per node: save the backup to a file first", from.From)}
	}

	found, err := os.ReadDir(o.Dir)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return r, err
	case len(found) > 0:
		return r, server.ConfigError{Err: fmt.Errorf(
			"cluster directory %s is not empty (it has %q): restore into a new or empty one", o.Dir, found[0].Name())}
	case backup.Inside(o.Dir, from.From):
		return r, server.ConfigError{Err: fmt.Errorf("cluster directory %s is inside the source", o.Dir)}
	}

	if o.Dir, err = filepath.Abs(o.Dir); err != nil {
		return r, err
	}

	o.ports = new(loopback.Ports)
	defer func() { _ = o.ports.Close() }() // Start chooses other ports if these are taken by then

	empty, err := readClusterDir(o.Dir, o.Nodes)
	if err != nil {
		return r, err
	}

	configs, err := empty.configs(o, false)
	if err != nil {
		return r, err
	}

	removeCreated := backup.NoteMissing(o.Dir)
	from.Token = cmp.Or(from.Token, rand.Text())
	if r, err = restoreNodes(ctx, o, configs, from); err == nil {
		return r, nil
	}

	for _, c := range configs {
		err = errors.Join(err, os.RemoveAll(o.nodeDir(c.Node)))
	}
	removeCreated()
	return server.Restored{}, err
}

func restoreNodes(
	ctx context.Context, o Options, configs []server.Config, from server.RestoreOptions,
) (first server.Restored, err error) {
	for i, c := range configs {
		r, err := server.Restore(ctx, c, from)
		if err != nil {
			return first, err
		}
		if i == 0 {
			first = r
		} else if r.ClusterID != first.ClusterID {
			return first, fmt.Errorf("%s changed while it was being restored", from.From)
		}
	}

	// Write the configurations last. Start rejects data without a configuration, so it cannot start a partial restore.
	for _, c := range configs {
		text, err := c.Encode()
		if err == nil {
			err = os.WriteFile(filepath.Join(o.nodeDir(c.Node), configName), text, 0o644)
		}
		if err != nil {
			return first, fmt.Errorf("write configuration: %w", err)
		}
	}
	return first, nil
}
