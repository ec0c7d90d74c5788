package bench

import (
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/internal/transportkind"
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

// describePorts returns the ports that the nodes will open on the hosts, and the warnings about them.
func describePorts(on *hosts.Hosts, s Scenario, systems descriptions) (lines, warnings []string) {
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

	lines, warnings := describePorts(b.Hosts, b.Scenario, b.systems)
	for _, line := range lines {
		b.Progress.Announce(line)
	}
	for _, warning := range warnings {
		b.Progress.Warn(warning)
	}
}
