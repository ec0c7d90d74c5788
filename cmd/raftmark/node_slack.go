package main

import (
	"io"
	"net"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// startsLocalNode reports whether args start a node whose peers all have loopback addresses, like the nodes of
// "cluster up". It ignores errors, which the command reports later.
func startsLocalNode(args []string) bool {
	if len(args) == 0 || args[0] != "node" {
		return false
	}

	var f nodeFlags
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.StringVar(&f.configFile, "config", "", "")
	flags.StringArrayVar(&f.peers, "peer", nil, "")

	if flags.Parse(args[1:]) != nil {
		return false
	}
	if info, err := os.Stat(f.configFile); err == nil && !info.Mode().IsRegular() {
		return false // a pipe can be read only once
	}

	c, err := f.load(new(cobra.Command))
	for _, p := range c.Peers {
		if host, _, _ := net.SplitHostPort(p.Peer); host != "localhost" && !net.ParseIP(host).IsLoopback() {
			return false
		}
	}
	return err == nil
}
