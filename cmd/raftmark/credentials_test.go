package main

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/identity"
)

func TestCertsKeepHostsAndExportOneKey(t *testing.T) {
	t.Chdir(t.TempDir())
	wantRun(t, 2, "", "certs", "--host", "db:7001")
	wantRun(t, 0, "", "certs")
	wantRun(t, 0, "", "certs", "--host", "db{id}.example,192.0.2.{id}")
	wantRun(t, 0, "", "certs", "renew")
	wantRun(t, 0, "", "certs", "export", "2", "own")

	if keys, _ := filepath.Glob("own/*.key"); len(keys) != 1 {
		t.Errorf("got the keys %q, want only that of node 2", keys)
	}
	id, err := identity.LoadFiles(identity.FilesIn("own", 2))
	if err != nil {
		t.Fatal(err)
	}

	for host, want := range map[string]bool{"db2.example": true, "192.0.2.2": true, "::1": true, "db1.example": false} {
		if err := id.Certificate().Leaf.VerifyHostname(host); (err == nil) != want {
			t.Errorf("%s: got %v, want valid: %v", host, err, want)
		}
	}
}

// startSecureNode starts a node with TLS and secrets from the working directory.
func startSecureNode(t *testing.T) *server.Node {
	t.Helper()
	wantRun(t, 0, "", "certs", "--dir", ".")
	for name, more := range map[string]string{"password": "", "token": "next\n"} {
		if err := os.WriteFile(name, []byte("hunter2-is-the-"+name+"\n"+more), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	clients, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	node, err := server.Start(server.Config{
		Node:           1,
		DataDir:        t.TempDir(),
		Peers:          map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:0", Client: clients.Addr().String()}},
		ClientListener: clients,
		AdminListen:    "127.0.0.1:0",
		WALPrimeBytes:  race.WALPrimeBytesSmall,
		TLSDir:         ".",
		ClientTLS:      true,
		AdminTLS:       true,
		PasswordFile:   "password",
		AdminTokenFile: "token",
		Client:         server.ClientLimits{RequestTimeout: time.Minute},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Abort() })

	poll.Until(t, "the node is ready", func() bool { return node.Status().Ready })
	return node
}

func TestCommandsUseTLSAndSecrets(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{passwordVariable, caCertVariable, adminTokenVariable, adminTokenFileVariable} {
		t.Setenv(name, "")
	}

	node := startSecureNode(t)
	untrusted := " --timeout 1m --admin https://" + node.AdminAddr()
	admin := untrusted + " --cacert ca.crt --admin-token-file token"
	targets := " --cacert ca.crt --targets rediss://" + node.ClientAddr()
	const load = "load --connect-timeout 1m"

	for _, c := range []struct {
		command, want string
		succeeds      bool
	}{
		{"ctl set k stored --password-file password" + admin, "OK", true},
		{"ctl get k --password-file password" + admin, "stored", true},
		{"ctl backup all.backup" + admin, "all.backup", true},
		{"bench quick --no-faults --dry-run --password-file password" + targets, "leads", true},
		{"ctl get k" + admin, "NOAUTH", false},
		{"ctl snapshot --cacert ca.crt" + untrusted, "--admin-token-file", false},
		{"ctl snapshot" + untrusted, "--cacert", false},
		{"ctl members" + untrusted, "--cacert", false},
		{"ctl backup none.backup" + untrusted, "--cacert", false},
		{load + " --password-file token" + targets, "WRONGPASS", false},
		{load + " --targets rediss://:hunter2@" + node.ClientAddr(), "contains credentials", false},
	} {
		code, stdout, stderr := runInProcess(t.Context(), strings.Fields(c.command)...)
		output := stdout + stderr
		if (code == 0) != c.succeeds || !strings.Contains(output, c.want) || strings.Contains(output, "hunter2") {
			t.Errorf("%s: got exit code %d and %q, want %q and no secret", c.command, code, output, c.want)
		}
	}

	// load retries an untrusted certificate until its timeout, so the first timeout is short.
	poll.Longer(t, "load suggests --cacert", 500*time.Millisecond, func(d time.Duration) bool {
		code, _, stderr := runInProcess(t.Context(),
			"load", "--connect-timeout", d.String(), "--targets", "rediss://"+node.ClientAddr())
		return code != 0 && strings.Contains(stderr, "--cacert")
	})
}

func TestStatusTellsRefusalFromUnreachable(t *testing.T) {
	for status, want := range map[int]string{http.StatusUnauthorized: "unauthorized", http.StatusForbidden: "forbidden"} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		t.Cleanup(node.Close)

		wantRun(t, 1, want+"  -", "ctl", "status", "--timeout", "1m", "--admin", node.URL)
		wantRun(t, 1, "[]", "ctl", "status", "--json", "--timeout", "1m", "--admin", node.URL)
	}
}
