package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/transport/identity"
)

// TestCertificateLifecycle creates a certificate authority (CA), and issues, renews, revokes and rotates certificates.
func TestCertificateLifecycle(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "tls")
	runCerts := func(code exit.Code, substr string, args ...string) string {
		t.Helper()
		var stdout, stderr strings.Builder
		got := run(t.Context(), append([]string{"certs", "--dir", dir}, args...), &stdout, &stderr)
		if text := stdout.String() + stderr.String(); exit.Code(got) != code || !strings.Contains(text, substr) {
			t.Fatalf("certs %s: got exit code %d, want %d; got output %q, want output that contains %q",
				strings.Join(args, " "), got, code, text, substr)
		}
		return stdout.String()
	}

	readCAKey := func() string {
		t.Helper()
		text, err := os.ReadFile(filepath.Join(dir, identity.AuthorityKeyFile))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	runCerts(exit.UsageError, "raftmark certs init", "issue", "1")
	runCerts(exit.OK, "next: raftmark certs issue", "init", "--cluster", "orders")
	originalKey := readCAKey()
	runCerts(exit.RunError, "a certificate authority already exists", "init", "--cluster", "orders")
	runCerts(exit.OK, "raftmark://orders/peer/2", "issue", "1", "2", "--client", "ops", "--days", "90")
	runCerts(exit.UsageError, "a certificate already exists", "issue", "2")
	runCerts(exit.UsageError, "--days: 0, want 1", "renew", "--days", "0")
	runCerts(exit.UsageError, "no node or client given", "issue")
	runCerts(exit.UsageError, "client \"a b\"", "issue", "--client", "a b")
	runCerts(exit.UsageError, "no certificate to renew", "renew", "9")
	if readCAKey() != originalKey {
		t.Error("the key of the certificate authority was replaced")
	}

	runCerts(exit.OK, "raftmark://orders/peer/2", "renew", "2")
	if output := runCerts(exit.OK, "revoked", "revoke", "2"); strings.Count(output, "revoked\n") != 2 {
		t.Errorf("revoke printed %q, want both the old and the renewed certificate", output)
	}

	runCerts(exit.UsageError, "already revoked", "revoke", "2")
	runCerts(exit.UsageError, "want a serial number", "revoke", "not-a-number")
	if _, err := identity.LoadFiles(identity.FilesIn(dir, 2)); err == nil {
		t.Error("a revoked certificate was loaded")
	}

	runCerts(exit.OK, "certificates reloaded", "rotate")
	runCerts(exit.UsageError, "are in use", "rotate", "--finish")
	runCerts(exit.OK, "node-2.crt: raftmark://orders/peer/2 is revoked and was skipped", "renew")
	runCerts(exit.UsageError, "client/ops: a certificate already exists", "issue", "--client", "other", "--client", "ops")
	runCerts(exit.OK, "only the newest CA is trusted", "rotate", "--finish")
	runCerts(exit.OK, "raftmark://orders/peer/2", "renew", "2")
	showOutput := runCerts(exit.OK, "cluster orders, 2 revoked", "show")
	if lines := strings.Split(showOutput, "\n"); len(lines) != 7 || strings.Count(showOutput, " ok ") != 4 {
		t.Errorf("show printed\n%s\nwant the certificates of the CA, two nodes and a client, each with status ok", showOutput)
	}

	runCerts(exit.RunError, "belong to cluster", "--cluster", "another")
	checkRevokeArguments(t, dir, runCerts)
	runCerts(exit.OK, "nodes 1 to 3", "--cluster", "orders", "--nodes", "3")
	for _, name := range []string{"node-1.key", "node-3.key", "client-ops.key", identity.AuthorityKeyFile} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: got mode %v (error %v), want mode 0600", name, info.Mode(), err)
		}
	}
}

// checkRevokeArguments checks certs revoke with numeric and mistyped arguments. The CA in dir must have been rotated.
func checkRevokeArguments(t *testing.T, dir string, runCerts func(exit.Code, string, ...string) string) {
	t.Helper()
	readRevocationList := func() string {
		t.Helper()
		text, err := os.ReadFile(filepath.Join(dir, identity.RevokedFile))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	listBefore := readRevocationList()
	for _, unknownID := range []string{"9", "1234567890123", "18446744073709551615", "abcdef0123456789", "not-a-number"} {
		runCerts(exit.UsageError, unknownID, "revoke", unknownID)
	}
	if readRevocationList() != listBefore {
		t.Errorf("an unknown certificate was revoked:\n%s", readRevocationList())
	}

	const longNodeID = "1234567890123456789" // more digits than a typical node ID
	runCerts(exit.OK, "peer/"+longNodeID, "issue", longNodeID)
	if err := os.Remove(filepath.Join(dir, "node-"+longNodeID+".crt")); err != nil {
		t.Fatal(err)
	}

	output := runCerts(exit.OK, "peer/"+longNodeID+": serial", "revoke", longNodeID)
	fields := strings.Fields(output)
	if len(fields) < 3 || !strings.Contains(readRevocationList(), fields[2]+" # ") {
		t.Errorf("revoke printed %q, want a serial number that is in the revocation list:\n%s", output, readRevocationList())
	}

	issuedList, err := os.ReadFile(filepath.Join(dir, "issued.txt"))
	if err != nil {
		t.Fatal(err)
	}

	_, line, _ := strings.Cut(string(issuedList), "/authority ")
	fields = strings.Fields(line)
	if len(fields) == 0 {
		t.Fatalf("issued.txt lists no CA certificate:\n%s", issuedList)
	}

	runCerts(exit.OK, fields[0]+": revoked", "revoke", fields[0]) // the CA certificate from before the rotation
	runCerts(exit.OK, ": revoked", "revoke", "sha256:"+strings.Repeat("ab", 32))
}
