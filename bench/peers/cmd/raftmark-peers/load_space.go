package main

import (
	"context"

	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/invariant"
)

// inspectEtcd reads the quota from the members' metrics, because older versions of etcd's API do not report it.
func inspectEtcd(ctx context.Context, reach loadcommand.Reach) ([]space.Server, func() error, error) {
	file, err := systemfile.Load("etcd")
	invariant.Check(err == nil, "the built-in system file is valid: %v", err)

	cluster, _, err := file.Attach(nil, reach.Addrs)
	if err != nil {
		return nil, nil, err
	}
	return cluster.(space.Lister).SpaceServers(ctx), cluster.Close, nil
}
