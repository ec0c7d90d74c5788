package hosts

import (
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
		e := endpoint{peers: at(host, peerPort), clients: at(host, clientPort)}
		h := Hosts{endpoints: []endpoint{e}}
		for _, plaintext := range []bool{false, true} {
			lines, warnings := h.Ports(Plaintext{Peer: plaintext})
			if (len(warnings) > 0) != (public && plaintext) {
				t.Errorf("%s, plaintext %v: got the warnings %q", host, plaintext, warnings)
			}
			if !strings.Contains(lines[0], e.peers) || !strings.Contains(lines[1], e.clients) {
				t.Errorf("got %q, want the addresses %v", lines, e)
			}
		}
	}
}
