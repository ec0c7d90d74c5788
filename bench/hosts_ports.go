package bench

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/access"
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

// checkPlaintext returns an error if a secret of the user would reach nodes at these addresses in plaintext. The random
// password of a run is not the user's.
func (o Options) checkPlaintext(systems descriptions, addresses []string) error {
	if o.Insecure {
		return nil
	}

	for _, d := range systems {
		if err := d.file.CheckPlaintext(d.arm.Scenario.Vars, addresses); err != nil {
			return err
		}
	}

	arms, _ := scenario.Arms(o.Scenario) // already validated
	for _, arm := range arms {
		config := scenario.ClusterOptions(arm.Scenario, "", "").Config
		if config.ClientTLS {
			continue
		}

		login := access.Credentials{Secret: config.PasswordFile + config.PasswordEnv} // only its presence matters
		if err := login.Check("add -L client_tls=on, or --insecure to allow plaintext", addresses...); err != nil {
			return fmt.Errorf("the nodes' password: %w", err)
		}
	}
	return nil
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
