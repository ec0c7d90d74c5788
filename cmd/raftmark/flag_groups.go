package main

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagGroup is a heading of the help, with the names of its flags in the order in which they are shown.
type flagGroup struct {
	title string
	flags []string
}

// flagGroupsByCommand maps the path of a command, such as "raftmark bench", to the groups of its flags.
type flagGroupsByCommand map[string][]flagGroup

// flagSection is a heading with the visible flags that belong to it.
type flagSection struct {
	title string
	set   *pflag.FlagSet
}

// sections returns every visible flag of cmd once, except the inherited ones. Flags without a group come last. A
// section may be empty.
func (g flagGroupsByCommand) sections(cmd *cobra.Command) (sections []flagSection) {
	local := cmd.LocalFlags()
	grouped := map[string]bool{}
	for _, group := range g[cmd.CommandPath()] {
		section := flagSection{group.title, &pflag.FlagSet{SortFlags: false}}
		for _, name := range group.flags {
			if f := local.Lookup(name); f != nil && !f.Hidden {
				section.set.AddFlag(f)
				grouped[name] = true
			}
		}
		sections = append(sections, section)
	}

	rest := flagSection{"Flags", new(pflag.FlagSet)}
	if len(sections) > 0 {
		rest.title = "Other flags"
	}
	local.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && !grouped[f.Name] {
			rest.set.AddFlag(f)
		}
	})
	return append(sections, rest)
}

// flagGroups returns the headings under which --help and the manual page list the flags of the larger commands. The
// most used groups and flags come first.
func flagGroups() flagGroupsByCommand {
	group := func(title, flags string) flagGroup { return flagGroup{title: title, flags: strings.Fields(flags)} }

	workload := group("Workload", "workload payload read-share mix keys key-dist hot-share filler preload")
	timing := group("Elections and reads", "heartbeat election-min election-max reads lease")

	bench := []flagGroup{
		group("Comparison", "axis budget precision resume interleave"),
		group("Length of the run", "profile duration warmup runs trials no-faults"),
		group("Load", "rate clients schedule conns max-inflight timeout seed"),
		workload,
		group("Other systems", "system set"),
		group("Running servers", "targets endpoint max-data kill stop start leader-of user password-file cacert"),
		group("Several hosts", "hosts load-host host-program ssh kubectl insecure"),
		group("Checks and output", "dry-run threshold output label summary json progress quiet live pprof all-ops"),
	}

	return flagGroupsByCommand{
		"raftmark bench":          bench,
		"raftmark bench overview": bench,
		"raftmark load": {
			group("Servers", "targets max-data system set user password-file cacert connect-timeout"),
			group("Load", "rate duration warmup closed clients conns max-inflight timeout seed"),
			group("Arrivals", "schedule steps ramp spacing"),
			workload,
			group("Checks and output", "threshold verify history all-ops json progress quiet"),
		},
		"raftmark node": {
			group("Configuration", "config set"),
			group("Membership", "id peer join cluster"),
			group("Transport and security", "transport tls-dir insecure"),
			group("Client port", "password-file client-tls client-cert-file client-key-file unread-bytes-max"),
			group("Admin port", "admin-token-file admin-tls admin-cert-file admin-key-file enable-faults"),
			group("Storage", "data-dir log-storage state-machine log-bytes-max disk-reserve disk-stall-max adopt-copied-dir"),
			timing,
			group("Process", "verbose exit-with-parent"),
		},
		"raftmark cluster up": {
			group("Cluster", "nodes name transport set detach live enable-faults"),
			group("Security", "password-file client-tls admin-token-file admin-tls"),
			group("Storage", "log-storage state-machine log-bytes-max disk-reserve disk-stall-max"),
			timing,
		},
	}
}
