package main

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/exit"
)

func TestExplainDiagnosesExternalSystemFromMetrics(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method + " " + r.URL.Path {
		case "GET /metrics", "OPTIONS /version", "POST /v3/maintenance/status", "POST /v3/cluster/member/list":
		default:
			t.Errorf("got %s %s, want only requests that change nothing", r.Method, r.URL)
		}
		fmt.Fprintln(w, "etcd_server_has_leader 0")
	}))
	defer server.Close()

	savePath := filepath.Join(t.TempDir(), "saved")
	etcdArgs := "--system etcd --targets " + server.URL
	for _, args := range [][]string{append(strings.Fields(etcdArgs), "-d", "100ms", "--save", savePath), {savePath}} {
		var out bytes.Buffer
		code := run(t.Context(), append([]string{"explain", "--json"}, args...), &out, &out)
		if code != 0 || !strings.Contains(out.String(), `"no-leader"`) || !strings.Contains(out.String(), `"named": true`) {
			t.Errorf("%v: got exit code %d, want exit code 0 and the diagnosis no-leader; output: %s", args, code, &out)
		}
	}

	for _, args := range []string{
		"--system etcd", "--targets " + server.URL, etcdArgs + " dir", etcdArgs + " -d 0s", etcdArgs + "," + server.URL,
		etcdArgs + " --system redis", strings.Replace(etcdArgs, "//", "//u:hunter2@", 1) + "/metrics",
	} {
		var out bytes.Buffer
		code := run(t.Context(), strings.Fields("explain "+args), &out, &out)
		if code != int(exit.UsageError) || strings.Contains(out.String(), "hunter2") {
			t.Errorf("%s: got exit code %d, want a usage error that does not reveal the password: %s", args, code, &out)
		}
	}
}
