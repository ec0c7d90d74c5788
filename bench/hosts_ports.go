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

// announcePorts reports which ports the nodes will open on remote hosts, before the first node starts.
func (b *bench) announcePorts() {
	if b.Hosts == nil {
		return
	}

	lines, warnings := b.Hosts.Ports(plaintextPorts(b.Scenario))
	for _, line := range lines {
		b.Progress.Announce(line)
	}
	for _, warning := range warnings {
		b.Progress.Warn(warning)
	}
}
