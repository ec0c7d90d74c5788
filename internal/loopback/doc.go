// Package loopback finds free ports on this host for the nodes of a cluster, and reserves them against all other
// processes that use it. [Ports.Addresses] serves a local cluster, and [Ports.From] the agent on a remote host.
package loopback
