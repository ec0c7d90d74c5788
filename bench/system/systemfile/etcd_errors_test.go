package systemfile

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
)

type grpcError struct {
	status  int
	message string
}

func (e grpcError) write(t *testing.T) error {
	t.Helper()
	target := serveGRPC(t, nil, func(*http.Request, string) (int, string) { return e.status, e.message })
	return writeKey(t, dialEtcd(t, nil, target, ""), "k")
}

func TestEtcdErrorIsDefiniteOnlyIfTheWriteCannotHaveBeenApplied(t *testing.T) {
	for reply, definite := range map[grpcError]bool{
		{2, "etcdserver: too many requests"}:                                true,
		{2, "raft proposal dropped"}:                                        true,
		{3, "etcdserver: request is too large"}:                             true,
		{3, "etcdserver: revision of auth store is old"}:                    true,
		{7, "etcdserver: permission denied"}:                                true,
		{8, "grpc: received message larger than max (2097199 vs. 2097152)"}: true,
		{14, "etcdserver: not capable"}:                                     true,
		{14, "etcdserver: rpc not supported for learner"}:                   true,
		{16, "etcdserver: invalid auth token"}:                              true,

		{4, "context deadline exceeded"}:                                               false,
		{8, "etcdserver: mvcc: database space exceeded"}:                               false,
		{14, "etcdserver: server stopped"}:                                             false,
		{14, "etcdserver: request timed out"}:                                          false,
		{14, "etcdserver: request timed out, possibly due to previous leader failure"}: false,
		{14, "etcdserver: request timed out, possibly due to connection lost"}:         false,
	} {
		if err := reply.write(t); err == nil || product.IsRefused(err) != definite {
			t.Errorf("%s: got %v, want definite = %v", reply.message, err, definite)
		}
	}
}

func TestEtcdErrorIsPermanentOnlyIfARetryWouldRepeatIt(t *testing.T) {
	for reply, permanent := range map[grpcError]bool{
		{3, "etcdserver: request is too large"}: true,
		{7, "etcdserver: permission denied"}:    true,
		{2, "raft proposal dropped"}:            false,
		{14, "etcdserver: no leader"}:           false,
	} {
		if err := reply.write(t); err == nil || product.IsPermanent(err) != permanent {
			t.Errorf("%s: got %v, want permanent = %v", reply.message, err, permanent)
		}
	}
}

func TestEtcdErrorNamesTheLimit(t *testing.T) {
	for reply, want := range map[grpcError]string{
		{8, "etcdserver: mvcc: database space exceeded"}: "--quota-backend-bytes)",
		{3, "etcdserver: request is too large"}:          "--max-request-bytes)",
		{14, "etcdserver: request timed out"}:            "timed out",
	} {
		if err := reply.write(t); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want it to end with %q", reply.message, err, want)
		}
	}
}

// etcd refuses to start if a setting is in both a flag and the environment, even with an empty value.
func TestEtcdQuotaIsRaisedUnlessTheUserMaySetIt(t *testing.T) {
	const variable = "ETCD_QUOTA_BACKEND_BYTES"
	binary := must(exec.LookPath("true"))(t)
	wrapper := filepath.Join(t.TempDir(), "wrapper")
	if err := os.WriteFile(wrapper, []byte("#!/bin/sh\nexport "+variable+"=16000000\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	install := func(t *testing.T, program string) string {
		path := filepath.Join(t.TempDir(), "etcd")
		if err := os.Symlink(program, path); err != nil {
			t.Fatal(err)
		}
		return path
	}

	for name, c := range map[string]struct {
		inPath, build string
		quota         *string
		wantFlag      bool
	}{
		"binary":               {inPath: binary, wantFlag: true},
		"variable":             {inPath: binary, quota: new("16000000")},
		"empty variable":       {inPath: binary, quota: new("")},
		"wrapper":              {inPath: wrapper},
		"wrapper as the build": {inPath: binary, build: wrapper},
		"binary as the build":  {inPath: wrapper, build: binary, wantFlag: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("PATH", filepath.Dir(install(t, c.inPath)))
			t.Setenv(variable, "") // restores the variable after the test
			if c.quota != nil {
				t.Setenv(variable, *c.quota)
			} else if err := os.Unsetenv(variable); err != nil {
				t.Fatal(err)
			}

			f := parse(t, string(must(os.ReadFile("builtin/etcd.yaml"))(t)))
			if c.build != "" {
				f = must(f.WithServer(nil, install(t, c.build)))(t)
			}

			place := product.Place{Nodes: []product.Node{{ID: 1, Dir: t.TempDir(), Ports: []int{1, 2}}}}
			cluster := must(must(f.Product(nil))(t).New(place))(t)

			args := must(cluster.Commands(place.Nodes[0]))(t)[0].Args
			if slices.Contains(args, "--quota-backend-bytes") != c.wantFlag {
				t.Errorf("got %q, want the quota's flag = %v", args, c.wantFlag)
			}
		})
	}
}

func TestIncompleteHintIsRefused(t *testing.T) {
	for hint, want := range map[string]string{
		"{text: full}":                 "hints[0].if",
		"{if: status == 8}":            "hints[0].text",
		"{if: state == 8, text: full}": "state",
	} {
		_, err := Parse("mine.yaml", []byte(fileHeader+grpcKVSpec+"hints: ["+hint+"]\n"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error about %s", hint, err, want)
		}
	}
}

func TestDocumentedEtcdLoginRenewsARejectedToken(t *testing.T) {
	t.Setenv("ETCD_PASSWORD", "secret")
	_, example, _ := strings.Cut(string(must(os.ReadFile(referencePage))(t)), "name: secure-etcd\n")
	example, _, _ = strings.Cut(example, "```")
	example = strings.Replace(example, "\ntls:", "\n# tls:", 1)

	for reply, wantLogins := range map[grpcError]int32{
		{16, "etcdserver: invalid auth token"}:           2,
		{3, "etcdserver: revision of auth store is old"}: 2,
		{2, "auth: revision in header is old"}:           2,
		{3, "etcdserver: request is too large"}:          1,
	} {
		var logins atomic.Int32
		conn := dial(t, example, serveGRPC(t, nil, func(r *http.Request, _ string) (int, string) {
			if strings.HasSuffix(r.URL.Path, "/Authenticate") {
				logins.Add(1)
				return 0, "\x12\x05token"
			}
			return reply.status, reply.message
		}))

		_ = writeKey(t, conn, "k")
		_ = writeKey(t, conn, "k")
		if got := logins.Load(); got != wantLogins {
			t.Errorf("%s: got %d logins for two writes, want %d", reply.message, got, wantLogins)
		}
	}
}
