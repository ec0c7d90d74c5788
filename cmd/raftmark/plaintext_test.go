package main

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/access"
)

func TestCommandsSendSecretsInPlaintextOnlyWithAScheme(t *testing.T) {
	// The port is out of range, so no packet leaves this host even if a guard is broken.
	const remote = "192.0.2.1:99999"
	t.Chdir(t.TempDir())
	t.Setenv(caCertVariable, "")
	t.Setenv(adminTokenFileVariable, "")
	t.Setenv(adminTokenVariable, "7c1f0e5a9b3d48e2")
	t.Setenv(passwordVariable, "hunter2")

	for command, scheme := range map[string]string{
		"ctl status --admin ":                           "http://",
		"ctl members --timeout 50ms --admin ":           "http://",
		"ctl backup all.backup --timeout 50ms --admin ": "http://",
		"explain --admin ":                              "http://",
		"load --connect-timeout 50ms --targets ":        "redis://",
		"bench quick --no-faults --dry-run --targets ":  "redis://",
		"bench quick --no-faults --dry-run --endpoint ": "redis://",
	} {
		addresses := map[string]bool{remote: true, scheme + remote: false}
		if !strings.HasSuffix(command, "--endpoint ") {
			addresses[scheme+"127.0.0.1:99999,"+remote] = true
		}

		for address, wantRefusal := range addresses {
			code, _, stderr := runInProcess(t.Context(), strings.Fields(command+address)...)
			refused := strings.Contains(stderr, access.ErrPlaintext.Error()) && strings.Contains(stderr, scheme)
			if refused != wantRefusal || (refused && code == 0) {
				t.Errorf("%s%s: got exit code %d and %q, want a refusal: %v", command, address, code, stderr, wantRefusal)
			}
		}
	}
}
