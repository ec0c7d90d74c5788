// Package disk injects disk faults into third-party servers: stalls, slow syncs and power loss. Package
// internal/harness/fusedisk implements it, and documents the power-loss model and the obligations of the caller.
package disk

import (
	"context"
	"io"

	"github.com/raftmark/raftmark/internal/harness/fusedisk"
)

// ErrUnavailable reports that the host has no /dev/fuse, or that this process may not mount.
var ErrUnavailable = fusedisk.ErrUnavailable

// The defaults of Options, which match those of ext4 and Linux.
const (
	DefaultCommit    = fusedisk.DefaultCommit
	DefaultWriteback = fusedisk.DefaultWriteback
)

type (
	// Options configure a disk.
	Options = fusedisk.Options
	// Counts holds a disk's operation counts since it started.
	Counts = fusedisk.Counts
	// Disk is a mounted file system.
	Disk = fusedisk.Disk
)

// Start mounts a disk, and returns when servers can use it.
func Start(ctx context.Context, o Options) (*Disk, error) { return fusedisk.Start(ctx, o) }

// Main runs the FUSE server for a disk. A program that calls Start must call Main from its "disk" subcommand.
func Main(in io.Reader, out io.Writer) error { return fusedisk.Main(in, out) }
