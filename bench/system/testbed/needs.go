package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
)

// NeedsDisks reports whether a kind of fault requires Options.Disks. Without FUSE disks, a power loss only kills the
// processes, and loses no data.
func NeedsDisks(kind string) bool {
	return faultkind.TraitsOf(kind).Disk || faultkind.TraitsOf(kind).Power || kind == faultkind.PowerLoss
}

// NeedsHosts reports whether a kind of fault requires Options.Hosts.
func NeedsHosts(kind string) bool {
	return faultkind.TraitsOf(kind).Links || faultkind.TraitsOf(kind).Lab
}

// Unsupported returns the reason why a kind of fault cannot be injected into a server on any host, or "" if it can.
func Unsupported(p product.Product, kind string) string {
	k, known := faultkind.Find(kind)
	switch {
	case !known:
		return "not a fault from 'raftmark list faults'"
	case slices.Contains(k.Needs(), faultkind.Transfer):
		return "it needs a leadership transfer, which a system file cannot describe"
	case k.Pods:
		return "the nodes do not run in pods"
	case kind == faultkind.Flapping:
		return "only raftmark's own nodes can flap their links"
	case k.Follower && p.LeaderUnknown:
		return "the system file does not identify the leader, so no node is known to be a follower"
	}
	return ""
}

// Installed returns an error if this host cannot start the server's nodes.
func Installed(p product.Product) error {
	if err := supervisor.Available(); err != nil {
		return err
	}
	missing := p.Missing()
	if len(missing) == 0 {
		return nil
	}
	return product.Locate(p, missing[0], p.NotInstalled(nil, missing))
}

// Unavailable returns an error that lists which of the given fault kinds this process cannot inject, and why. If a kind
// needs a FUSE disk, Unavailable tries to mount one.
func Unavailable(ctx context.Context, kinds []string) error {
	var errs []error
	for _, need := range []struct {
		of    func(kind string) bool
		probe func() error
	}{
		{NeedsDisks, func() error { return ProbeDisk(ctx) }},
		{NeedsHosts, netlab.Ready},
		{func(kind string) bool { return faultkind.TraitsOf(kind).Lab && netlab.Inside() }, netlab.CanForget},
	} {
		needing := slices.DeleteFunc(slices.Clone(kinds), func(kind string) bool { return !need.of(kind) })
		if len(needing) == 0 {
			continue
		}
		if err := need.probe(); err != nil {
			errs = append(errs, fmt.Errorf("cannot inject %s: %w", strings.Join(needing, ", "), err))
		}
	}

	return errors.Join(errs...)
}

// ProbeDisk returns an error if this process cannot mount a FUSE disk.
func ProbeDisk(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "raftmark-disk-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	d, err := fusedisk.Start(ctx, fusedisk.Options{Folder: filepath.Join(dir, "disk"), Mount: filepath.Join(dir, "data")})
	if errors.Is(err, fusedisk.ErrUnavailable) {
		return fmt.Errorf("%w; run as root, and start a container with --device /dev/fuse --cap-add SYS_ADMIN", err)
	}
	if err != nil {
		return err
	}
	return d.Close()
}
