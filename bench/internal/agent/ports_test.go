package agent

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

func TestEchoServersIgnoreAProbeWithoutTheKey(t *testing.T) {
	t.Parallel()
	c := startLocalAgent(t)
	ports, claim, err := c.Echo("127.0.0.1", 27000)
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

// Nothing listens on the ports, as when a node is slow to start or has been killed.
func TestPortsStayReservedAgainstOtherAgents(t *testing.T) {
	need.Linux(t, "port reservations")
	t.Parallel()
	claim := func(c *Client) (int, io.Closer) {
		ports, held, err := c.Claim("127.0.0.1", 19000)
		if err != nil {
			t.Fatal(err)
		}
		return ports[0], held
	}

	first := startLocalAgent(t)
	port, held := claim(first)
	if again, _ := claim(first); again == port {
		t.Errorf("two nodes of one benchmark got port %d", port)
	}

	if err := held.Close(); err != nil {
		t.Fatal(err)
	}
	if other, _ := claim(startLocalAgent(t)); other == port {
		t.Errorf("another benchmark got port %d between two runs", port)
	}
	if next, _ := claim(first); next > port {
		t.Errorf("the next run got port %d, want %d again", next, port)
	}
}
