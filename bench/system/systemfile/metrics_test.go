package systemfile

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/product"
)

func TestMetricsWithTLSAndCredentials(t *testing.T) {
	config, withCert, _ := mutualTLS(t)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if name, secret, _ := r.BasicAuth(); name+secret != "u"+password {
			http.Error(w, secret, http.StatusForbidden)
		} else {
			fmt.Fprintln(w, map[string]string{"/metrics": "a 1", "/b": "a 2", "/c": "aa 1", "/d": "a " + secret}[r.URL.Path])
		}
	}))

	server.TLS, server.Config.ErrorLog = config, log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	t.Setenv("LOGIN", password)

	for _, c := range []struct {
		tls, user, path string
		want            float64 // the scraped value, or 0 for a fatal configuration error
	}{
		{withCert, "u", "", 1}, {withCert, "u", "/b", 2}, {withCert, "u", "/c", 0}, {withCert, "u", "/d", 0},
		{withCert, "other", "", 0}, {"", "u", "", 0},
	} {
		f := parse(t, fileHeader+httpKVSpec+c.tls+"credentials: {password_env: LOGIN, user: "+c.user+"}\n"+
			"ports: [client, admin]\nmetrics: {port: admin, quantities: {cpu: {metric: a}}}")
		source, release, err := f.AttachMetrics([]string{server.URL + c.path})
		must(0, err)(t)
		values, err := source.Scrape(t.Context(), 0)
		if values[scraped.CPU].Sum != c.want || product.IsFatal(err) != (c.want == 0) ||
			strings.Contains(fmt.Sprint(err), password) {
			t.Errorf("%+v: got values %v and error %v, want the case's value or a fatal error, and no password in the error", c,
				values, err)
		}
		must(0, release())(t)
	}
}

func TestMetricsWithCertificatesFromTheEnvironment(t *testing.T) {
	config, withCert, _ := mutualTLS(t)
	mux := http.NewServeMux()
	mux.HandleFunc("/metrics", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, "etcd_server_has_leader 1")
	})
	server := httptest.NewUnstartedServer(mux)
	server.TLS = config
	server.StartTLS()
	defer server.Close()

	etcd := must(Load("etcd"))(t)
	tlsFiles := parse(t, fileHeader+httpKVSpec+withCert).spec.TLS
	t.Setenv("ETCDCTL_CACERT", tlsFiles.CA)
	t.Setenv("ETCDCTL_CERT", tlsFiles.Cert)
	for _, key := range []string{"", password} {
		t.Setenv("ETCDCTL_KEY", key)
		_, _, err := etcd.AttachMetrics([]string{server.URL})
		if text := fmt.Sprint(err); !strings.Contains(text, "ETCDCTL_KEY") || strings.Contains(text, password) {
			t.Errorf("ETCDCTL_KEY=%q: got %v, want an error that names the variable but not its value", key, err)
		}
	}

	t.Setenv("ETCDCTL_KEY", tlsFiles.Key)
	source, release, err := etcd.AttachMetrics([]string{server.URL})
	must(0, err)(t)
	must(source.Scrape(t.Context(), 0))(t)
	if err := source.Ping(t.Context(), 0); !product.IsFatal(err) {
		t.Errorf("a ping with status 404: got %v, want a fatal error", err)
	}
	must(0, release())(t)
}

func TestMetricsTargetsAreReducedToHostAndPort(t *testing.T) {
	targets := []string{"a:1/metrics", "http://b:2", "c:3/4", "http://d:5/"}
	source, release, err := must(Load("etcd"))(t).AttachMetrics(targets)
	must(0, err)(t)
	if got := strings.Join(source.Addresses, " "); got != "a:1 b:2 c:3 d:5" {
		t.Errorf("got addresses %s, want only the host and port of each target", got)
	}
	must(0, release())(t)
}

func TestMetricsExampleIsValid(t *testing.T) {
	if must(Load("../../../docs/examples/consul.yaml"))(t).metrics == nil {
		t.Error("the example has no metrics")
	}
}

func TestEtcdListsAndLabelPatterns(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, map[string]string{
			"POST /v3/maintenance/status": `{"dbSize": "20480", "errors": ["alarm:NOSPACE "]}`,
			"POST /v3/cluster/member/list": `{"members": [{"name": "a", "peerURLs": ["a:1"]},
				{"peerURLs": ["b:1"], "isLearner": true}]}`,
			"GET /metrics": `grpc_server_handled_total{grpc_code="OK",grpc_service="etcdserverpb.KV",grpc_type="unary"} 1
				grpc_server_handled_total{grpc_code="Unavailable",grpc_service="etcdserverpb.KV",grpc_type="unary"} 2
				grpc_server_handled_total{grpc_code="Unavailable",grpc_service="etcdserverpb.Watch"} 4`,
		}[r.Method+" "+r.URL.Path])
	}))
	defer server.Close()

	source, release, err := must(Load("etcd"))(t).AttachMetrics([]string{server.URL})
	must(0, err)(t)
	if v := must(source.Scrape(t.Context(), 0))(t); v[scraped.Requests].Sum != 3 || v[scraped.FailedRequests].Sum != 2 {
		t.Errorf("got %v, want 3 requests, of which 2 failed", v)
	}

	const want = "map[alarms:[{alarm:NOSPACE false false}] members:[{[a:1] false false} {[b:1] true true}]]"
	if got := fmt.Sprint(source.Lists(t.Context(), 0)); got != want {
		t.Errorf("got lists %s, want %s", got, want)
	}
	must(0, release())(t)
}

func TestAlarmsNeedStatusReply(t *testing.T) {
	for body, want := range map[string]bool{
		`{"dbSize": "20480"}`:   true,
		`{}`:                    false,
		`null`:                  false,
		`{"status": "ok"}`:      false,
		`{"errors": ["login"]}`: false,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }))
		source, release, err := must(Load("etcd"))(t).AttachMetrics([]string{server.URL})
		must(0, err)(t)
		if _, got := source.Lists(t.Context(), 0)[scraped.Alarms]; got != want {
			t.Errorf("reply %s: the alarms count as checked: got %v, want %v", body, got, want)
		}
		must(0, release())(t)
		server.Close()
	}
}
