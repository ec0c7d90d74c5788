package bench

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/access"
)

// The system's program is missing, so a run that is not refused ends before it opens a port.
func TestSystemOnPublicHostsNeedsInsecure(t *testing.T) {
	t.Setenv("HOSTED_PASSWORD", "a-password-of-this-test")
	for _, loadHost := range []string{"", "local:" + t.TempDir()} {
		for insecure, want := range map[bool]string{false: "on a public address", true: "no-such-server not found"} {
			o, dirs := hostedOptions(t)
			o.Scenario.Vars["server"] = "no-such-server"
			o.Hosts[1] = "local=203.0.113.5:" + dirs[1]
			o.LoadHost = loadHost
			o.Insecure = insecure

			if _, err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("load host %q, insecure %v: got %v, want an error with %q", loadHost, insecure, err, want)
			}
		}
	}
}

// The system's program is missing, so a run that is not refused ends before it opens a port.
func TestPasswordReachesPrivateHostsInPlaintextOnlyWithInsecure(t *testing.T) {
	t.Setenv("HOSTED_PASSWORD", "a-password-of-this-test")
	for insecure, want := range map[bool]string{false: access.ErrPlaintext.Error(), true: "no-such-server not found"} {
		o, dirs := hostedOptions(t)
		o.Scenario.Vars["server"] = "no-such-server"
		o.Hosts[1] = "local=198.18.0.5:" + dirs[1]
		o.Insecure = insecure

		if _, err := CheckHosts(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("insecure %v: got %v, want an error with %q", insecure, err, want)
		}
	}
}

func TestOwnNodesGetTheUsersPasswordOnlyOverTLS(t *testing.T) {
	for _, c := range []struct {
		setting                string
		clientTLS, wantRefusal bool
	}{
		{"", false, false},
		{"password_env", false, true},
		{"password_file", false, true},
		{"password_file", true, false},
	} {
		o := Options{Scenario: scenario.OnHosts(toyScenario(t))}
		o.Scenario.ClientTLS = c.clientTLS
		if c.setting != "" {
			o.Scenario.Axes = map[string][]string{"node." + c.setting: {"MINE"}}
		}

		if err := o.checkPlaintext(nil, []string{"192.0.2.1:1"}); errors.Is(err, access.ErrPlaintext) != c.wantRefusal {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestOwnPortsAreProtectedOnlyIfEveryArmEncryptsBoth(t *testing.T) {
	for _, c := range []struct {
		transports, clientTLS, want string
	}{
		{"tcp", "off", "-L client_tls=on -L transport=tls"},
		{"tls tcp", "on", "-L transport=tls"},
		{"quic", "on off", "-L client_tls=on"},
		{"tls quic", "on", ""},
	} {
		o := Options{Scenario: scenario.OnHosts(toyScenario(t))}
		o.Scenario.Axes = map[string][]string{
			"transport":  strings.Fields(c.transports),
			"client_tls": strings.Fields(c.clientTLS),
		}

		got := o.unprotectedPorts(nil)
		if !strings.HasPrefix(got.Settings, c.want) || (got.Risk == "") != (c.want == "") {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
