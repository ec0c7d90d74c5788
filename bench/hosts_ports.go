package bench

import (
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// plaintextPorts returns which ports are unencrypted in any arm of a scenario.
func plaintextPorts(s Scenario) (plaintext hosts.Plaintext) {
	arms, _ := scenario.Arms(s) // already validated
	for _, arm := range arms {
		config := scenario.ClusterOptions(arm.Scenario, "", "").Config
		plaintext.Peer = plaintext.Peer || !transportkind.Named(config.Transport).Encrypted
		plaintext.Client = plaintext.Client || !config.ClientTLS
	}
	return plaintext
}

// unprotectedPorts describes the ports that must not listen on a public address.
func (o Options) unprotectedPorts(systems descriptions) hosts.Unprotected {
	switch {
	case o.Insecure:
		return hosts.Unprotected{}
	case len(systems) > 0:
		return hosts.Unprotected{Risk: "raftmark cannot protect the ports of system " + systems[0].file.Name}
	}
	return plaintextPorts(o.Scenario).Unprotected()
}

// describePorts returns the ports that the nodes will open on the hosts.
func describePorts(on *hosts.Hosts, s Scenario, systems descriptions) []string {
	if len(systems) > 0 {
		return systems.systemPorts(on)
	}
	return on.Ports(plaintextPorts(s))
}

// announcePorts reports which ports the nodes will open on remote hosts, before the first node starts.
func (b *bench) announcePorts() {
	if b.Hosts == nil {
		return
	}

	for _, line := range describePorts(b.Hosts, b.Scenario, b.systems) {
		b.Progress.Announce(line)
	}
}
