package server

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// withTCPAndFaults selects the TCP transport, which supports link faults, and enables fault injection.
func withTCPAndFaults(c *Config) {
	c.Transport = TransportTCP
	c.PeerTransport = nil
	c.PeerListen = "127.0.0.1:0"
	c.EnableFaults = true
}

// linkRulesOf decodes the link fault rules from a reply of the admin port.
func linkRulesOf(t *testing.T, text string) []linkfaults.RuleState {
	t.Helper()
	var reply FaultsAnswer
	if err := json.Unmarshal([]byte(text), &reply); err != nil || reply.Node != 1 || reply.Links == nil {
		t.Fatalf("got the reply %s, %v, want the link rules of node 1", text, err)
	}
	return reply.Links
}

func TestLinkFaultsThroughTheAdminPort(t *testing.T) {
	n := startSingle(t, func(c *Config) {
		withTCPAndFaults(c)
		c.LinkFaults = []linkfaults.Rule{{
			Name:      "arm",
			Direction: linkfaults.Out,
			Action:    linkfaults.Delay,
			Delay:     linkfaults.Duration(5e6),
		}}
	})

	checkRulesAfter := func(method, path, body string, want ...string) string {
		t.Helper()
		status, text := adminCall(t, n, method, path, body)
		if status != http.StatusOK {
			t.Fatalf("%s %s %s = %d, %s", method, path, body, status, text)
		}
		var names []string
		for _, r := range linkRulesOf(t, text) {
			names = append(names, r.Name)
		}
		if got := strings.Join(names, " "); got != strings.Join(want, " ") {
			t.Errorf("%s %s: got the rules %q, want %q", method, path, got, want)
		}
		return text
	}

	text := checkRulesAfter(http.MethodGet, "/faults", "", "arm")
	if r := linkRulesOf(t, text)[0]; r.Level != linkfaults.ConnectionLevel || !strings.Contains(text, `"delay": "5ms"`) {
		t.Errorf("got the rule %+v from %s, want a connection-level delay of 5ms", r, text)
	}

	checkRulesAfter(http.MethodPost, "/faults/links", `{"rules":[{"name":"a","direction":"both","action":"cut"},
		{"name":"b","peer":2,"direction":"in","lane":"append","action":"drop","probability":0.01}]}`, "arm", "a", "b")
	checkRulesAfter(http.MethodDelete, "/faults/links?name=a", "", "arm", "b")
	checkRulesAfter(http.MethodDelete, "/faults/disk", "", "arm", "b")
	for want, body := range map[string]string{
		"rules[0].direction":       `{"rules":[{"action":"cut"}]}`,
		"rules[1].delay: 0s, want": `{"rules":[{"direction":"in","action":"cut"},{"direction":"in","action":"delay"}]}`,
		`unknown field`:            `{"rules":[{"direction":"in","action":"cut","line":"append"}]}`,
		"rules: none, want":        `{"rules":[]}`,
	} {
		if status, text := adminCall(t, n, http.MethodPost, "/faults/links", body); status != http.StatusBadRequest ||
			!strings.Contains(text, want) {
			t.Errorf("POST %s = %d, %s, want 400 with %q", body, status, text, want)
		}
	}

	checkRulesAfter(http.MethodDelete, "/faults/links", "")
	if n.Status().Config.EnableFaults != true {
		t.Error("Status().Config.EnableFaults = false, want true")
	}
}

func TestLinkFaultsNeedFlagAndTransportSupport(t *testing.T) {
	body := `{"rules":[{"direction":"both","action":"cut"}]}`
	nodeWithoutFaults := startSingle(t, func(c *Config) { withTCPAndFaults(c); c.EnableFaults = false })
	if status, text := adminCall(t, nodeWithoutFaults, http.MethodPost, "/faults/links",
		body); status != http.StatusNotFound ||
		!strings.Contains(text, "--enable-faults") || nodeWithoutFaults.links != nil {
		t.Errorf("POST without --enable-faults = %d, %s, want 404 with the flag's name", status, text)
	}

	inMemoryNode := startSingle(t, withFaults)
	if status, text := adminCall(t, inMemoryNode, http.MethodPost, "/faults/links", body); status != http.StatusNotFound ||
		!strings.Contains(text, "transport mem does not support link faults") {
		t.Errorf("POST with the in-memory transport = %d, %s, want 404 with the reason", status, text)
	}

	cutRules := []linkfaults.Rule{{Direction: linkfaults.Both, Action: linkfaults.Cut}}
	for want, c := range map[string]Config{
		"want none unless enable_faults": {Transport: TransportTCP, LinkFaults: cutRules},
		"want none with transport mem":   {Transport: TransportMem, LinkFaults: cutRules, EnableFaults: true},
		"rules[0].lane": {
			Transport:    TransportQUIC,
			EnableFaults: true,
			LinkFaults: []linkfaults.Rule{{
				Direction: linkfaults.Both,
				Action:    linkfaults.Cut,
				Lane:      "append",
			}},
		},
	} {
		c.Node = 1
		c.Peers = map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:1"}}
		if err := c.WithDefaults().Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want an error containing %q", c.LinkFaults, err, want)
		}
	}
}
