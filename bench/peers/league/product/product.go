// Package product describes a server to the league (the failover comparison): how to start its nodes, how to write and
// read a key, and how to find the leader. Package internal/harness/product defines the types and documents the
// requirements for an implementation.
package product

import (
	"context"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

type (
	// Product describes a replicated server, such as etcd or ZooKeeper.
	Product = product.Product
	// Place describes the environment in which a cluster runs.
	Place = product.Place
	// Node holds the directory and addresses of one node.
	Node = product.Node
	// Cluster is the set of nodes of one server product.
	Cluster = product.Cluster
	// Command describes one process of a node.
	Command = product.Command
	// State is the role that a node reports.
	State = product.State
	// Conn is a connection to a node.
	Conn = product.Conn
)

// Refused wraps err to indicate that the request definitely had no effect.
func Refused(err error) error { return product.Refused(err) }

// Gone wraps err to indicate that the connection closed. If sent is true, the node may have received the request.
func Gone(err error, sent bool) error { return product.Gone(err, sent) }

// IsRefused reports whether a request definitely had no effect.
func IsRefused(err error) bool { return product.IsRefused(err) }

// IsGone reports whether the connection of a request has closed.
func IsGone(err error) bool { return product.IsGone(err) }

// Apart calls do with a copy of op, for client libraries that keep using their buffers after ctx is done.
func Apart(ctx context.Context, op *loadgen.Op, do func(own *loadgen.Op) error) error {
	return product.Apart(ctx, op, do)
}

// Until calls try until it succeeds or ctx is done.
func Until(ctx context.Context, try func() error) error { return product.Until(ctx, try) }

// VersionOf returns a function that runs a program and returns the first version number in its output.
func VersionOf(program string, args ...string) func(context.Context) (string, error) {
	return product.VersionOf(program, args...)
}
