package agent

import (
	"fmt"
	"strings"
	"testing"
)

func TestEchoServersIgnoreAProbeWithoutTheKey(t *testing.T) {
	t.Parallel()
	c := startLocalAgent(t)
	ports, claim, err := c.Claim("127.0.0.1", 27000)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = claim.Close() }()

	address := fmt.Sprintf("127.0.0.1:%d", ports[0])
	wrong := strings.Repeat("x", len(c.Hello().EchoKey))
	for _, network := range []string{"tcp", "udp"} {
		if _, err := RoundTrips(t.Context(), network, address, wrong, 1); err == nil {
			t.Errorf("%s: got a reply to a wrong key", network)
		}
	}
}
