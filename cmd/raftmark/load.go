package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// passwordVariable is the environment variable for the password, as in redis-cli.
const passwordVariable = "REDISCLI_AUTH"

// newLoadCommand returns the load command, which uses the Redis protocol by default.
func newLoadCommand() *cobra.Command {
	var login loadLogin
	var system loadSystem
	return loadcommand.New(loadcommand.Destination{
		Short: "Generate load on running servers and measure latency",
		Long: `Generate load on a raftmark cluster or any other Redis-protocol server. With --system, a system file
describes the protocol instead: HTTP, gRPC, RESP or a client process.

The load is an open loop: operations start on a schedule, and response time is measured from the intended start, so it
includes any queueing. --clients, --closed or --rate max runs a closed loop and measures service time instead.

Each operation is ok, failed (definitely not applied), unknown, or shed (never sent: over --max-inflight, or held
back from an overloaded server for half of its timeout). An operation that is not ok counts in the response percentiles
as at least its timeout, so errors never improve a result.

The load goes to the server that accepts writes, and follows it after a failover. For a Redis Cluster, one address is
enough: each key goes to the master of its slot. The password comes from ` + passwordVariable + ` or --password-file,
and is never printed. For TLS, write the targets as rediss://host:port, and name a private CA with --cacert.

Without --max-data, the load may take half of each server's free space. A server that does not report all of its limits,
such as Redis, gets at most 16 MiB of writes, and one whose state cannot be read gets none. A refusal gives the flag to
paste. The load's keys begin with raftmark: and remain on the servers. A load with reads writes its keys first.

--workload takes a preset (ycsb-a, -b, -c, -d, -f), a YAML file or a YCSB property file. If it is repeated, later
ones override earlier ones. The other flags override them all.
CAS, which --mix and ycsb-f can use, is a raftmark command that Redis does not have.

Exit code 3: a --threshold failed. Exit code 4: one is inconclusive.
Exit code 5: the measurement is invalid or the server was overloaded. Exit code 6: --verify found lost writes.`,
		Example: `  # Offer a constant rate (an open loop)
  raftmark load --targets 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003 -r 5000/s

  # Measure the throughput of 64 clients (a closed loop)
  raftmark load --targets 127.0.0.1:7001 -c 64 --payload 1KiB

  # Raise the rate in steps, or continuously
  raftmark load --targets 127.0.0.1:7001 --steps 1000/s:10s,2000/s:10s
  raftmark load --targets 127.0.0.1:7001 --ramp 100/s..5000/s -d 30s

  # Run a YCSB workload
  raftmark load --targets 127.0.0.1:7001 --workload ycsb-a -r 2000/s

  # Check for lost writes, and record the history for raftmark check
  raftmark load --targets 127.0.0.1:7001 --verify --history history.csv.gz

  # Send the load to etcd
  raftmark load --targets 127.0.0.1:2379 --system etcd -r 500/s`,
		AddressFlag:  "targets",
		AddressUsage: "comma-separated server addresses, each host:port or rediss://host:port (required)",
		Bind: func(cmd *cobra.Command) {
			login.bind(cmd)
			system.bind(cmd)
		},
		Check: func(reach loadcommand.Reach, load loadgen.Options) error {
			if system.name != "" || len(system.vars) > 0 {
				return system.check(reach, load)
			}
			if err := login.read(); err != nil || len(reach.Addrs) == 0 { // a missing address is already reported
				return err
			}
			if err := login.parseTargets(reach.Addrs); err != nil {
				return err
			}
			return login.options(reach).Validate()
		},
		Inspect: func(ctx context.Context, reach loadcommand.Reach) ([]space.Server, func() error, error) {
			if system.file != nil {
				return system.inspect(ctx, reach)
			}
			servers, err := login.inspect(ctx, reach)
			return servers, func() error { return nil }, err
		},
		Open: func(reach loadcommand.Reach) (loadcommand.Target, error) {
			if system.file != nil {
				return system.open(reach)
			}
			return login.open(reach)
		},
	})
}

// loadLogin holds the credentials for the load. There is no password flag, because command lines are visible to all
// users of the host.
type loadLogin struct {
	user, file, password, caCert string

	// These fields are set by parseTargets.
	addresses []string
	tls       *tls.Config
}

func (l *loadLogin) bind(cmd *cobra.Command) {
	cmd.Flags().StringVar(&l.user, "user", "", "ACL user name (default: the server's default user)")
	addPasswordFlag(cmd, &l.file)
	cmd.Flags().StringVar(&l.caCert, "cacert", "",
		"CA certificate of the servers; selects TLS unless --targets has redis:// (default: the system's CAs)")
}

func addPasswordFlag(cmd *cobra.Command, file *string) {
	cmd.Flags().StringVar(file, "password-file", "", "file that contains the password (default $"+passwordVariable+")")
}

func (l *loadLogin) parseTargets(targets []string) (err error) {
	l.addresses, l.tls, err = access.ParseAddresses(targets, "redis", l.caCert)
	if err != nil {
		return fmt.Errorf("--targets: %w", err)
	}
	return nil
}

// read loads the password from --password-file or the environment.
func (l *loadLogin) read() error {
	l.password = os.Getenv(passwordVariable)
	if l.file != "" {
		password, err := access.Source{File: l.file}.Password()
		if err != nil {
			return fmt.Errorf("--password-file: %w", err)
		}
		l.password = password
	}

	if l.user != "" && l.password == "" {
		return errors.New("--user without a password: set " + passwordVariable + " or use --password-file")
	}
	return nil
}

func (l *loadLogin) options(reach loadcommand.Reach) resp.Options {
	nodes := map[string]uint64{}
	for i, address := range l.addresses {
		nodes[address] = uint64(i + 1)
	}

	return resp.Options{
		Addrs:              l.addresses,
		Nodes:              nodes,
		TLS:                l.tls,
		Conns:              reach.Pool.Min,
		ConnsMax:           reach.Pool.Largest(),
		InflightPerConnMax: reach.Pool.DepthMax,
		Clock:              reach.Clock,
		Writes:             reach.Write,
		User:               l.user,
		Password:           l.password,
		AllowPlaintext:     access.AsksForPlaintext(reach.Addrs...),
	}.WithDefaults()
}

// inspect waits until a server answers a read, and returns the servers that the load would reach.
func (l *loadLogin) inspect(ctx context.Context, reach loadcommand.Reach) ([]space.Server, error) {
	reach.Pool = connpool.Fixed(1)
	reach.Write = false
	options := l.options(reach)

	reader, err := resp.New(options)
	if err != nil {
		return nil, err
	}
	defer func() { _ = reader.Close() }() // it never fails

	if err := reader.WaitReady(ctx); err != nil {
		return nil, suggestCredentials(err)
	}
	return space.FromAddresses(context.WithoutCancel(ctx), l.addresses, options), nil
}

// open returns a target that connects only to the servers that the guard admits.
func (l *loadLogin) open(reach loadcommand.Reach) (loadcommand.Target, error) {
	queries := l.options(reach)
	options := queries
	options.Admit = func(ctx context.Context, address string) error {
		return reach.Guard.Admit(ctx, space.FromInfo(address, queries))
	}

	target, err := resp.NewCluster(options)
	return respTarget{target}, err
}

// respTarget is a resp.Cluster that reports its settings.
type respTarget struct{ *resp.Cluster }

var _ interface {
	loadgen.Batcher
	eviction.Lister
} = respTarget{}

// WaitReady implements loadcommand.Target.
func (t respTarget) WaitReady(ctx context.Context) error {
	return suggestCredentials(t.Cluster.WaitReady(ctx))
}

// suggestCredentials adds the fix to a NOAUTH error, and to an error about the server's certificate.
func suggestCredentials(err error) error {
	var said resp.ReplyError
	if errors.As(err, &said) && strings.HasPrefix(string(said), "NOAUTH") {
		err = fmt.Errorf("%w Set %s or use --password-file", err, passwordVariable)
	}
	return access.SuggestCertificateFix(err)
}

// InfoServers implements [eviction.Lister]. It includes the masters of a Redis Cluster.
func (t respTarget) InfoServers() []eviction.Server {
	o := t.Options()
	addrs := slices.Concat(o.Addrs, strings.FieldsFunc(t.Leader(), func(r rune) bool { return r == ',' }))
	slices.Sort(addrs)
	return eviction.At(slices.Compact(addrs), o)
}

// Reentrant implements loadgen.Batcher.
func (t respTarget) Reentrant(outer loadgen.Target) bool { return outer == t }

// Settings implements loadcommand.Target.
func (t respTarget) Settings() any {
	return respSettings{t.Options(), t.Masters(), t.Options().TLS != nil}
}

// respSettings are the connection settings shown in the report.
type respSettings struct {
	resp.Options
	Masters int
	UsesTLS bool `json:"TLS,omitempty"`
}

// String implements fmt.Stringer.
func (s respSettings) String() string {
	if s.Masters == 1 {
		return ""
	}
	return fmt.Sprintf("%d masters of a Redis Cluster share the keys", s.Masters)
}
