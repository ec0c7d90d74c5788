package hosts

import (
	"slices"
	"strings"
	"testing"
)

func TestPortsAreListedWithTheirAddresses(t *testing.T) {
	h := Hosts{endpoints: []endpoint{{7000: "10.0.0.5:7001", 7100: "10.0.0.5:7100"}}}
	lines := h.Ports(Plaintext{})
	if !strings.Contains(lines[0], "10.0.0.5:7100") || !strings.Contains(lines[1], "10.0.0.5:7001") {
		t.Errorf("got %q, want the addresses %v", lines, h.endpoints)
	}

	want := []string{"client ports of etcd: 10.0.0.5:7001", "peer ports of etcd: 10.0.0.5:7100"}
	if got := h.SystemPorts("etcd", []string{"client", "peer"}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
