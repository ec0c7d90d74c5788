package systemfile

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	password   = `hun"ter<2>`
	respKVSpec = "write: {resp: 'SET {{key}} {{value}}'}\nread: {resp: 'GET {{key}}'}\n"
)

// mutualTLS returns the TLS configuration of a server that requires a client certificate. It also returns two tls
// entries for a system file: one with a client certificate and one without. The PEM files have a byte order mark and
// CRLF line endings.
func mutualTLS(t *testing.T) (server *tls.Config, withCert, withoutCert string) {
	public, private, err := ed25519.GenerateKey(nil)
	must(0, err)(t)
	certTemplate := &x509.Certificate{DNSNames: []string{"db.test"}, NotAfter: time.Now().Add(time.Hour)}
	certTemplate.IPAddresses = []net.IP{{127, 0, 0, 1}}
	der := must(x509.CreateCertificate(rand.Reader, certTemplate, certTemplate, public, private))(t)
	writePEM := func(kind string, der []byte) string {
		name := filepath.Join(t.TempDir(), "a.pem")
		text := pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
		must(0, os.WriteFile(name, []byte("\ufeff"+strings.ReplaceAll(string(text), "\n", "\r\n")), 0o600))(t)
		return name
	}

	cert := writePEM("CERTIFICATE", der)
	key := writePEM("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(private))(t))
	server = &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}},
		ClientAuth:   tls.RequireAndVerifyClientCert,
		ClientCAs:    x509.NewCertPool(),
	}

	server.ClientCAs.AddCert(must(x509.ParseCertificate(der))(t))
	return server, fmt.Sprintf("tls: {server_name: db.test, ca: %q, cert: %[1]q, key: %q}\n", cert, key),
		fmt.Sprintf("tls: {server_name: db.test, ca: %q}\n", cert)
}

// serveRESP serves AUTH, SET, GET and CAS, with one store per connection. Arguments must not contain line breaks.
func serveRESP(t *testing.T, config *tls.Config) string {
	listener := must(tls.Listen("tcp", "127.0.0.1:0", config))(t)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go handleRESPConn(conn)
		}
	}()
	return listener.Addr().String()
}

func handleRESPConn(raw net.Conn) {
	conn := textproto.NewConn(raw)
	values := map[string]string{}
	authenticated := false
	defer func() { _ = conn.Close() }()

	for line, err := conn.ReadLine(); err == nil; line, err = conn.ReadLine() {
		n, _ := strconv.Atoi(line[1:])
		args := make([]string, 4)
		for i := range 2 * n {
			args[i/2], _ = conn.ReadLine()
		}

		reply := "+OK"
		switch value, ok := values[args[1]]; {
		case args[0] == "AUTH":
			authenticated = args[n-1] == password && (n == 2 || args[1] == "u")
			if !authenticated {
				reply = "-WRONGPASS " + args[n-1]
			}
		case !authenticated:
			reply = "-NOAUTH"
		case args[0] == "SET":
			values[args[1]] = args[2]
		case args[0] == "CAS" && value == args[2]:
			values[args[1]], reply = args[3], ":1"
		case args[0] == "CAS":
			reply = ":0"
		case args[0] != "GET":
			reply = "-ERR unknown command"
		case ok:
			reply = fmt.Sprintf("$%d\r\n%s", len(value), value)
		default:
			reply = "$-1"
		}
		_ = conn.PrintfLine("%s", reply)
	}
}

// retryingConn retries operations that time out during a slow handshake. It retries only errors that are marked as
// refused, which means that the request certainly had no effect.
type retryingConn struct{ product.Conn }

func (p retryingConn) Do(ctx context.Context, op *loadgen.Op) error {
	for {
		if err := p.Conn.Do(ctx, op); !product.IsRefused(err) || !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
	}
}

// checkCAS checks that a compare-and-swap succeeds, and that repeating it fails. The caller must first write the key k
// with writeKey.
func checkCAS(t *testing.T, conn product.Conn) {
	for _, want := range []bool{true, false} {
		op := &loadgen.Op{Kind: loadgen.CAS, Key: []byte("k"), Old: []byte("v\x00"), Value: []byte("w"), Swapped: !want}
		if err := conn.Do(t.Context(), op); err != nil || op.Swapped != want {
			t.Errorf("compare-and-swap: got swapped = %v and error %v, want swapped = %v", op.Swapped, err, want)
		}
	}
}

func TestRESPWithTLSAndAuth(t *testing.T) {
	config, withCert, withoutCert := mutualTLS(t)
	address := serveRESP(t, config)
	t.Setenv("RIGHT", password)
	t.Setenv("WRONG", "hunter3")
	const casEntry = "cas: {resp: 'CAS {{key}} {{old}} {{value}}', swapped: body == 1}\n"
	for _, credentials := range []string{"credentials: {password_env: RIGHT}",
		"credentials: {user: u, password_env: RIGHT}"} {
		conn := dial(t, respKVSpec+casEntry+withCert+credentials, address)
		must(0, writeKey(t, conn, "k"))(t)
		checkRead(t, conn, "k", "v\x00")
		checkRead(t, conn, "absent", "")
		checkCAS(t, conn)
	}

	err := writeKey(t, dial(t, respKVSpec+withCert+"credentials: {password_env: WRONG}", address), "k")
	if !product.IsRefused(err) || !strings.HasSuffix(err.Error(), "WRONGPASS REDACTED") {
		t.Errorf("wrong password: got %v, want a refused write with the password redacted", err)
	}
	if err := writeKey(t, dial(t, respKVSpec+withoutCert+"credentials: {password_env: RIGHT}", address), "k"); err == nil {
		t.Error("the server accepts a client without a certificate")
	}

	const writeWithConfirmation = "write: {resp: SET k v, then: [{resp: WAITAOF 1 1 0}]}\n" +
		"read: {resp: GET k}\ndefinite: error\n"
	err = writeKey(t, dial(t, writeWithConfirmation+withCert+"credentials: {password_env: RIGHT}", address), "k")
	const want = "write.then[0]: SET succeeded, but WAITAOF failed: got ERR unknown command"
	if err == nil || product.IsRefused(err) || err.Error() != want {
		t.Errorf("got %v, want the error %s, not marked as refused", err, want)
	}
}

func TestHTTPWithTLSAndCredentials(t *testing.T) {
	config, withCert, withoutCert := mutualTLS(t)
	s := &fakeStore{}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, secret, _ := r.BasicAuth()
		if header := r.Header.Get("Authorization"); name+secret != "u"+password && header != "Bearer "+password {
			http.Error(w, fmt.Sprintf("%s %q", header, secret), http.StatusForbidden)
			return
		}
		s.ServeHTTP(w, r)
	}))

	server.TLS, server.Config.ErrorLog = config, log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	passwordFile := filepath.Join(t.TempDir(), "password")
	must(0, os.WriteFile(passwordFile, []byte(password+"\r\n"), 0o600))(t)
	credentialsFor := func(name string) string {
		return fmt.Sprintf("credentials: {user: %q, password_file: %q}", name, passwordFile)
	}
	const casEntry = "cas: {http: 'PUT /kv/{{key}}', body: '{{value}}', headers: {If-Match: '{{old}}'}, " +
		"ok: status == 200 or status == 412, swapped: status == 200}\n"
	for _, name := range []string{"u", ""} {
		conn := dial(t, httpKVSpec+casEntry+withCert+credentialsFor(name), server.URL)
		checkWriteThenRead(t, conn)
		checkCAS(t, conn)
	}

	err := writeKey(t, dial(t, httpKVSpec+withCert+credentialsFor("other"), server.URL), "k")
	if e, ok := errors.AsType[*product.ExchangeError](err); !ok || e.Reply != `HTTP 403 Basic REDACTED "REDACTED"` {
		t.Errorf("wrong user: got %v, want the server's reply with the password redacted", err)
	}
	if err := writeKey(t, dial(t, httpKVSpec+credentialsFor("u"), server.URL), "k"); !product.IsRefused(err) {
		t.Errorf("untrusted certificate: got %v, want an error that is marked as refused", err)
	}
	if err := writeKey(t, dial(t, httpKVSpec+withoutCert+credentialsFor("u"), server.URL), "k"); err == nil {
		t.Error("the server accepts a client without a certificate")
	}
}

func TestConfiguredUserOwnsFilesAndRunsInit(t *testing.T) {
	nobody, err := user.Lookup("nobody")
	if err != nil || os.Getuid() != 0 {
		t.Skip("the test needs root and the user nobody")
	}

	n := product.Node{ID: 1, Dir: must(os.MkdirTemp("/tmp", "raftmark"))(t), Ports: []int{1}} // t.TempDir is private
	defer func() { _ = os.RemoveAll(n.Dir) }()
	f := parse(t, fileHeader+httpKVSpec+"user: nobody\nfiles: [{path: c/f, text: x}]\ninit: [mkdir data]\nstart: server")
	c := must(must(f.Product(nil))(t).New(product.Place{Nodes: []product.Node{n}}))(t)
	commands, err := c.Commands(n)
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EINVAL) {
		t.Skipf("root cannot change users here: %v", err)
	}
	if got := must(commands, err)(t)[0].User; got != "nobody" {
		t.Errorf("the node runs as user %q, want nobody", got)
	}

	for _, name := range []string{".", "c", "c/f", "data"} {
		if uid := must(os.Stat(n.Path(name)))(t).Sys().(*syscall.Stat_t).Uid; fmt.Sprint(uid) != nobody.Uid {
			t.Errorf("%s belongs to UID %d, want the user nobody", name, uid)
		}
	}
}

func TestRiskyServersLeaveLoopbackOnlyByConsent(t *testing.T) {
	for _, c := range []struct {
		name, version string
		risky         bool
	}{
		{"patroni", "4.0.0", true},
		{"rabbitmq", "4.0.0", true},
		{"redis", "6.2.14", true},
		{"redis", "7.0.15", false},
		{"redis-async", "6.2.14", true},
		{"redis-async", "10.0.0", false},
	} {
		t.Run(c.name+" "+c.version, func(t *testing.T) { checkConsent(t, c.name, c.version, c.risky) })
	}
}

// checkConsent checks that the nodes of a built-in file need network=trusted only outside loopback, and only if risky.
func checkConsent(t *testing.T, name, version string, risky bool) {
	t.Helper()
	text := string(must(Load(name))(t).Text())
	section := func(key string) string { // the whole file needs the server
		return regexp.MustCompile(`(?m)^` + key + `:.*\n(  .*\n)*`).FindString(text)
	}
	f := parse(t, fileHeader+httpKVSpec+section("vars")+section("ports")+section("start")+
		"server_version: echo "+version)

	for _, c := range []struct {
		host   string
		vars   map[string]string
		starts bool
	}{
		{"127.0.0.1", nil, true},
		{"192.0.2.1", nil, !risky},
		{"192.0.2.1", map[string]string{"network": "trusted"}, true},
	} {
		var nodes []product.Node
		for id := 1; id <= 3; id++ {
			nodes = append(nodes, product.Node{ID: id, Dir: t.TempDir(), Host: c.host, Ports: []int{1, 2, 3, 4, 5}})
		}

		cluster, err := must(f.Product(c.vars))(t).New(product.Place{Nodes: nodes})
		if err == nil {
			_, err = cluster.Commands(nodes[0])
		}
		if (err == nil) != c.starts || (err != nil && !strings.Contains(err.Error(), "--set network=trusted")) {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}
