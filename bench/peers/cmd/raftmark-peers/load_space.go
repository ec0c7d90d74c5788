package main

import (
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/invariant"
)

// SpaceServers implements the interface of [space.ServersOf]. It reads the quota from the members' metrics, because
// older versions of etcd's API do not report it. The connections stay open until the command exits.
func (t etcdTarget) SpaceServers() (servers []space.Server) {
	file, err := systemfile.Load("etcd")
	invariant.Check(err == nil, "the built-in system file is valid: %v", err)

	for _, address := range t.Options().Addrs {
		if source, _, err := file.AttachMetrics([]string{address}); err == nil { // the client rejects a bad address too
			servers = append(servers, space.FromMetrics(source)...)
		}
	}
	return servers
}
