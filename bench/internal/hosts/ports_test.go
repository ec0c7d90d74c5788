package hosts

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyPublicPlaintextPeerPortsCauseAWarning(t *testing.T) {
	for host, public := range map[string]bool{
		"203.0.113.5": true,
		"2001:db8::5": true,
		"10.0.0.5":    false,
		"100.64.0.5":  false,
		"fd00::5":     false,
		"127.0.0.1":   false,
		"pod.service": false,
	} {
		e := endpoint{peerPort: at(host, peerPort), clientPort: at(host, clientPort)}
		h := Hosts{endpoints: []endpoint{e}}
		for _, plaintext := range []bool{false, true} {
			lines, warnings := h.Ports(Plaintext{Peer: plaintext})
			if (len(warnings) > 0) != (public && plaintext) {
				t.Errorf("%s, plaintext %v: got the warnings %q", host, plaintext, warnings)
			}
			if !strings.Contains(lines[0], e[peerPort]) || !strings.Contains(lines[1], e[clientPort]) {
				t.Errorf("got %q, want the addresses %v", lines, e)
			}
		}
	}
}

func TestEveryPublicPortOfASystemCausesAWarning(t *testing.T) {
	for host, public := range map[string]bool{"203.0.113.5": true, "10.0.0.5": false} {
		h := Hosts{endpoints: []endpoint{{7000: at(host, 7001), 7100: at(host, 7100)}}}
		lines, warnings := h.SystemPorts("etcd", []string{"client", "peer"})

		want := []string{"client ports of etcd: " + host + ":7001", "peer ports of etcd: " + host + ":7100"}
		if !slices.Equal(lines, want) {
			t.Errorf("got %q, want %q", lines, want)
		}
		if got := strings.Contains(strings.Join(warnings, ""), host+":7001, "+host+":7100"); got != public {
			t.Errorf("%s: got the warnings %q, want one = %v", host, warnings, public)
		}
	}
}
