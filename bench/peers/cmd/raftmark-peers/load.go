package main

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/peers/etcdclient"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/loadgen"
)

// newLoadCommand returns the load command for etcd.
func newLoadCommand() *cobra.Command {
	at := etcdclient.AtLeader
	options := func(reach loadcommand.Reach) etcdclient.Options {
		at := strings.ToLower(at)
		return etcdclient.Options{Addrs: reach.Addrs, Conns: reach.Conns, Clock: reach.Clock, At: at}.WithDefaults()
	}
	return loadcommand.New(loadcommand.Destination{
		Short: "Generate load on an etcd cluster and measure latency, as raftmark load does",
		Long: `Generate load on a running etcd cluster through etcd's own client.

Schedules, workloads, timeouts, outcomes, verdicts and output are those of raftmark load, so the results are comparable.
GET is a linearizable Get, and SET is a Put. CAS and INCR are transactions; an INCR is retried until no other write
conflicts with it. The client's own retries are off. Only requests that were definitely not applied are retried, and
each retry counts as an attempt and toward the response time.

TLS and authentication are not supported. Each run writes its own keys and does not delete them; etcd keeps every
revision until it is compacted.

Exit code 5: the measurement is invalid or the cluster was overloaded. Exit code 6: --verify found lost writes.`,
		Example: `  raftmark-peers load --etcd 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 -r 5000/s -d 10s
  raftmark-peers load --etcd 127.0.0.1:2379 --at any -r max -c 64 --payload 1KiB --read-share 0.5
  raftmark-peers load --etcd 127.0.0.1:2379 --steps 1000/s:10s,2000/s:10s,4000/s:10s
  raftmark-peers load --etcd 127.0.0.1:2379 --workload ycsb-f -r 2000/s
  raftmark-peers load --etcd 127.0.0.1:2379 --verify --history history.csv.gz`,
		AddressFlag:  "etcd",
		AddressUsage: "comma-separated client addresses of the servers, each host:port (required)",
		Bind: func(cmd *cobra.Command) {
			cmd.Flags().StringVar(&at, "at", at, "where to send operations: leader, or any (round robin over all servers)")
		},
		Check: func(reach loadcommand.Reach, _ loadgen.Options) error {
			if reach.Pool.Max > reach.Conns {
				return errors.New("--conns = per-client: want a number, because gRPC multiplexes its requests")
			}
			if len(reach.Addrs) == 0 {
				return nil // package loadcommand reports the missing addresses
			}
			return options(reach).Validate()
		},
		Inspect: inspectEtcd,
		Open: func(reach loadcommand.Reach) (loadcommand.Target, error) {
			target, err := etcdclient.New(options(reach))
			return etcdTarget{target}, err
		},
	})
}

// etcdTarget is an etcdclient.Target that reports its settings.
type etcdTarget struct{ *etcdclient.Target }

// Settings implements loadcommand.Target.
func (t etcdTarget) Settings() any { return t.Options().Settings() }
