package server

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/identity"
)

// serveAdmin passes a request to the admin handler, as if it had arrived at the local IP address. It opens no socket.
func serveAdmin(n *Node, route, localIP, host string, header http.Header) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(route, " ")
	ctx := context.WithValue(context.Background(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(localIP)})
	r := httptest.NewRequestWithContext(ctx, method, path, strings.NewReader("{}"))
	r.Host = host
	r.Header = header
	r.Header.Set("Content-Type", "application/json")

	w := httptest.NewRecorder()
	n.admin.Handler.ServeHTTP(w, r)
	return w
}

func serveWithToken(n *Node, route, token string) *httptest.ResponseRecorder {
	return serveAdmin(n, route, "127.0.0.1", "localhost", http.Header{"Authorization": {"Bearer " + token}})
}

func TestEveryRouteIsProtected(t *testing.T) {
	t.Setenv("TEST_TOKEN", testToken)
	open := startCluster(t, 1, nil)[1]
	protected := startCluster(t, 1, func(c *Config) {
		c.PasswordFile = secretFile(t, testPassword)
		c.AdminTokenEnv = "TEST_TOKEN"
	})[1]

	for _, route := range append(routes(t), "GET /metrics/../status", "GET /debug/pprof/heap") {
		wantWithoutToken := http.StatusUnauthorized
		wantForeign := http.StatusForbidden
		if slices.Contains([]string{"GET /healthz", "GET /readyz", "GET /metrics"}, route) {
			wantWithoutToken = http.StatusOK
			wantForeign = http.StatusOK
		}

		for _, token := range []string{"", testPassword, testToken + "x"} {
			if got := serveWithToken(protected, route, token).Code; got != wantWithoutToken {
				t.Errorf("%s with the token %q: got %d, want %d", route, token, got, wantWithoutToken)
			}
		}
		if got := serveAdmin(open, route, "127.0.0.1", "site.example", http.Header{}).Code; got != wantForeign {
			t.Errorf("%s with a foreign Host: got %d, want %d", route, got, wantForeign)
		}
	}

	if got := serveWithToken(protected, "GET /members", testToken).Code; got != http.StatusOK {
		t.Errorf("with the token: got %d", got)
	}
}

func TestAdminPortChecksHostAndOrigin(t *testing.T) {
	node := startCluster(t, 1, func(c *Config) {
		c.AdminHosts = []string{"Proxy.example"}
		c.Peers[1] = Peer{Peer: "127.0.0.1:1", Admin: "member.example:7201"}
	})[1]
	own, _ := os.Hostname()

	for _, c := range []struct {
		localIP, host, origin string
		allowed               bool
	}{
		{"127.0.0.1", "[::1]:9", "", true},
		{"127.0.0.1", "LOCALHOST.:9", "", true},
		{"127.0.0.1", own, "http://" + own, true},
		{"127.0.0.1", "member.example:9", "", true},
		{"127.0.0.1", "proxy.example", "https://proxy.example", true},
		{"127.0.0.1", "localhost.site.example", "", false},
		{"127.0.0.1", "site.example:9", "http://site.example:9", false},
		{"127.0.0.1", "127.0.0.1:9", "http://site.example", false},
		{"127.0.0.1", "127.0.0.1:9", "null", false},
		{"192.0.2.1", "service.default.svc:9", "", true},
		{"192.0.2.1", "site.example:9", "http://site.example:9", false},
	} {
		got := serveAdmin(node, "GET /members", c.localIP, c.host, http.Header{"Origin": {c.origin}})
		if (got.Code == http.StatusOK) != c.allowed || strings.Contains(got.Body.String(), "admin_hosts") == c.allowed {
			t.Errorf("%+v: got %d %s", c, got.Code, got.Body)
		}
	}
}

func TestOnlyTLSWithASecretReplacesInsecure(t *testing.T) {
	for _, useTLS := range []bool{false, true} {
		for _, file := range []string{"", "secret"} {
			c := Config{
				Node:           1,
				DataDir:        "data",
				Peers:          map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:1"}},
				ClientListen:   "0.0.0.0:2",
				AdminListen:    "0.0.0.0:3",
				TLSDir:         "tls",
				ClientTLS:      useTLS,
				AdminTLS:       useTLS,
				PasswordFile:   file,
				AdminTokenFile: file,
			}.WithDefaults()

			protected := useTLS && file != ""
			if err := c.Validate(); (err == nil) != protected || (len(c.exposures()) == 0) != protected {
				t.Errorf("TLS %v, file %q: got %v and the exposures %q", useTLS, file, err, c.exposures())
			}
		}
	}
}

func TestOnlyNewDataDirectoriesBecomePrivate(t *testing.T) {
	for _, engine := range []string{StoragePebble, StorageSegments, StorageMem} {
		existing := t.TempDir()
		if err := os.Chmod(existing, 0o750); err != nil {
			t.Fatal(err)
		}

		for dir, want := range map[string]os.FileMode{existing: 0o750, t.TempDir() + "/new/data/": 0o700} {
			startCluster(t, 1, func(c *Config) {
				c.DataDir = dir
				c.LogStorage = engine
			})
			if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != want {
				t.Errorf("%s in %s: got %v and %v, want the mode %v", engine, dir, info, err, want)
			}
		}
	}
}

func TestClusterClientOverTLSAcrossRotationAndFailover(t *testing.T) {
	dir := t.TempDir()
	certs, err := identity.OpenOrCreateFolder(dir, "test")
	if err == nil {
		err = certs.IssueMissing([]raft.NodeID{1, 2, 3}, identity.NodeLifetime)
	}
	if err != nil {
		t.Fatal(err)
	}

	config, err := access.ClientTLS(filepath.Join(dir, identity.AuthorityFile))
	if err != nil {
		t.Fatal(err)
	}

	log := &lockedBuffer{}
	passwords := secretFile(t, "the-old-password\n"+testPassword)
	tokens := secretFile(t, "the-old-admin-token")
	nodes := startCluster(t, 3, func(c *Config) {
		fastElections(c)
		c.TLSDir = dir
		c.ClientTLS = true
		c.AdminTLS = true
		c.PasswordFile = passwords
		c.AdminTokenFile = tokens
		c.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})

	first := nodes[1]
	client := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs:     []string{nodes[2].ClientAddr()},
		Password:  testPassword,
		TLSConfig: config,
	})
	defer client.Close()

	poll.Until(t, "a write succeeds", func() bool { return client.Set(t.Context(), "k", "v", 0).Err() == nil })

	// Rotate both secrets, and add a host name to the certificates.
	replaceSecret(t, passwords, testPassword)
	replaceSecret(t, tokens, testToken)
	err = certs.SetHosts("db{id}.example")
	if err == nil {
		err = certs.IssueMissing([]raft.NodeID{1}, identity.NodeLifetime)
	}
	if err != nil {
		t.Fatal(err)
	}

	poll.Until(t, "the old secrets are refused", func() bool {
		return !first.password.Accepts([]byte("the-old-password")) &&
			!first.adminToken.Accepts([]byte("the-old-admin-token"))
	})
	for _, address := range []string{first.ClientAddr(), first.AdminAddr()} {
		poll.Until(t, "the port has the new certificate", func() bool {
			c, err := tls.Dial("tcp", address, &tls.Config{RootCAs: config.RootCAs, ServerName: "db1.example"})
			return err == nil && c.NetConn().Close() == nil
		})
	}

	status := serveWithToken(first, "GET /status", testToken)

	_ = first.Abort()
	poll.Until(t, "another leader serves the value", func() bool {
		client.ReloadState(t.Context())
		return client.Get(t.Context(), "k").Val() == "v"
	})

	for _, secret := range []string{testPassword, testToken} {
		if status.Code != http.StatusOK || strings.Contains(status.Body.String(), secret) || log.count(secret) > 0 {
			t.Errorf("/status failed with %d, or it or the log contains %q", status.Code, secret)
		}
	}
}

// Opening a named pipe again would block, and so would the node's shutdown.
func TestSecretFromAPipeIsNotReloaded(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}

	defer func() {
		if recover() != nil { // watching needs a node
			t.Error("the pipe is watched")
		}
	}()
	(*Node)(nil).watchSecret(portSecurity{secret: access.Source{File: pipe}}, nil)
}
