package systemfile

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

const grpcKVSpec = `descriptors: etcd
write: {grpc: etcdserverpb.KV/Put, body: '{"key": "{{key | base64}}"}'}
read: {grpc: etcdserverpb.KV/Range, value: json.kvs.0.value, missing: status == 5}
definite: status == 14
`

// serveGRPC runs a server that shares no code with the driver. handle returns a status, and the encoded reply or the
// error's text. config may be nil.
func serveGRPC(t *testing.T, config *tls.Config, handle func(r *http.Request, message string) (int, string)) string {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		frame, _ := io.ReadAll(r.Body)
		status, text := handle(r, string(frame[min(5, len(frame)):]))

		w.Header().Set("Content-Type", "application/grpc")
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", fmt.Sprint(status))
		w.Header().Set(http.TrailerPrefix+"Role", "leader")
		if status == 0 {
			_, _ = w.Write(append([]byte{0, 0, 0, 0, byte(len(text))}, text...))
		} else {
			w.Header().Set(http.TrailerPrefix+"Grpc-Message", text)
		}
	}))

	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	t.Cleanup(server.Close)

	if config != nil {
		server.TLS = config
		server.EnableHTTP2 = true
		server.StartTLS()
		return server.URL
	}

	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetHTTP1(true)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	return server.URL
}

// serveFrames runs an HTTP/2 server that calls react for each complete request.
func serveFrames(t *testing.T, react func(conn net.Conn, f *http2.Framer, stream uint32)) string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	t.Cleanup(func() { _ = listener.Close() })

	serve := func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		_, _ = io.ReadFull(conn, make([]byte, len(http2.ClientPreface)))
		f := http2.NewFramer(conn, conn)
		_ = f.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 1 << 30})
		_ = f.WriteWindowUpdate(0, 1<<30)
		for frame, err := f.ReadFrame(); err == nil; frame, err = f.ReadFrame() {
			if data, ok := frame.(*http2.DataFrame); ok && data.StreamEnded() {
				react(conn, f, data.StreamID)
			}
		}
	}

	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go serve(conn)
		}
	}()
	return listener.Addr().String()
}

func dialEtcd(t *testing.T, vars map[string]string, target, conns string) product.Conn {
	cluster, nodes, err := must(Load("etcd"))(t).Attach(vars, []string{target})
	must(0, err)(t)
	conn := must(cluster.(product.Pooled).DialPool(t.Context(), nodes[0], must(connpool.Parse(conns))(t)))(t)
	t.Cleanup(func() { _ = errors.Join(conn.Close(), cluster.Close()) })
	return retryingConn{conn}
}

func TestEtcdUsesGRPCOrItsGateway(t *testing.T) {
	for api, want := range map[string]string{
		"":        "grpc HTTP/2.0 /etcdserverpb.KV/Put application/grpc",
		"Gateway": "http HTTP/1.1 /v3/kv/put application/json",
	} {
		vars := map[string]string{}
		if api != "" {
			vars["api"] = api
		}

		seen := make(chan string, 1)
		target := serveGRPC(t, nil, func(r *http.Request, _ string) (int, string) {
			seen <- r.Proto + " " + r.URL.Path + " " + r.Header.Get("Content-Type")
			return 0, ""
		})

		must(0, writeKey(t, dialEtcd(t, vars, target, ""), "k"))(t)
		if got := must(Load("etcd"))(t).Driver(vars) + " " + <-seen; got != want {
			t.Errorf("api=%s: got %s, want %s", api, got, want)
		}
	}
}

func TestGRPCRepliesAndStatuses(t *testing.T) {
	target := serveGRPC(t, nil, func(r *http.Request, message string) (int, string) {
		switch {
		case message == "":
			return 5, "not found"
		case message == "\x0a\x01k":
			return 0, "\x12\x03\x2a\x01v"
		case strings.Contains(message, "leaderless"):
			return 14, "etcdserver: no leader"
		case strings.Contains(message, "slow"):
			return 14, "etcdserver: request timed out"
		case strings.Contains(message, "garbled"):
			return 0, "\x0a\x7f"
		case strings.Contains(message, "deadline") && r.Header.Get("Grpc-Timeout") == "":
			return 3, "no deadline"
		}
		return 0, ""
	})

	conn := dialEtcd(t, nil, target, "")
	checkRead(t, conn, "k", "v")
	checkRead(t, conn, "absent", "")
	checkRead(t, dial(t, grpcKVSpec, target), "absent", "")
	for key, definite := range map[string]bool{"leaderless": true, "slow": false, "garbled": false} {
		if err := writeKey(t, conn, key); err == nil || product.IsRefused(err) != definite {
			t.Errorf("%s: got %v, want definite = %v", key, err, definite)
		}
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	must(0, conn.Do(ctx, &loadgen.Op{Kind: loadgen.Set, Key: []byte("deadline")}))(t)

	needsTrailer := strings.Replace(grpcKVSpec, "body:", `ok: header.role == "leader", body:`, 1)
	must(0, writeKey(t, dial(t, needsTrailer, target), "k"))(t)

	err := writeKey(t, dial(t, strings.Replace(grpcKVSpec, `"key"`, `"kye"`, 1), target), "k")
	if !product.IsFatal(err) || !strings.Contains(err.Error(), `"kye"`) {
		t.Errorf("got %v, want a fatal error that names the unknown field", err)
	}
}

// grpc-go reports each of these failures as status 14, which the file calls definite.
func TestGRPCWriteThatMayHaveArrivedIsNotResent(t *testing.T) {
	for _, failure := range []string{"close", "RST_STREAM", "GOAWAY"} {
		var arrived atomic.Int32
		conn := dial(t, grpcKVSpec, serveFrames(t, func(conn net.Conn, f *http2.Framer, stream uint32) {
			arrived.Add(1)
			switch failure {
			case "close":
				_ = conn.Close()
			case "RST_STREAM":
				_ = f.WriteRSTStream(stream, http2.ErrCodeInternal)
			case "GOAWAY": // its last stream includes the call
				_ = f.WriteGoAway(stream, http2.ErrCodeNo, nil)
				_ = conn.Close()
			}
		}))

		for want := int32(1); want <= 2; want++ { // the second write may have to reconnect
			if err := writeKey(t, conn, "k"); err == nil || product.IsRefused(err) || arrived.Load() != want {
				t.Errorf("%s: got %v after %d requests, want an unknown outcome after %d", failure, err, arrived.Load(), want)
			}
		}
	}
}

// acknowledge answers a call with an empty message.
func acknowledge(f *http2.Framer, stream uint32) {
	writeHeaders := func(last bool, fields ...hpack.HeaderField) {
		var block bytes.Buffer
		encoder := hpack.NewEncoder(&block)
		for _, field := range fields {
			field.Sensitive = true // this keeps it out of the connection's table
			_ = encoder.WriteField(field)
		}
		_ = f.WriteHeaders(http2.HeadersFrameParam{
			StreamID:      stream,
			BlockFragment: block.Bytes(),
			EndHeaders:    true,
			EndStream:     last,
		})
	}

	writeHeaders(false,
		hpack.HeaderField{Name: ":status", Value: "200"},
		hpack.HeaderField{Name: "content-type", Value: "application/grpc"})
	_ = f.WriteData(stream, false, make([]byte, 5))
	writeHeaders(true, hpack.HeaderField{Name: "grpc-status", Value: "0"})
}

func TestGRPCUnprocessedWriteIsResent(t *testing.T) {
	refusals := map[string]func(*http2.Framer, uint32){
		"REFUSED_STREAM": func(f *http2.Framer, stream uint32) { _ = f.WriteRSTStream(stream, http2.ErrCodeRefusedStream) },
		"GOAWAY":         func(f *http2.Framer, _ uint32) { _ = f.WriteGoAway(0, http2.ErrCodeNo, nil) },
	}

	for name, refuse := range refusals {
		for _, size := range []int{1, 1 << 20} { // by default, grpc-go keeps only 256 KiB for a retry
			t.Run(fmt.Sprint(name, "/", size), func(t *testing.T) {
				var arrived, toRefuse atomic.Int32
				conn := dial(t, grpcKVSpec, serveFrames(t, func(_ net.Conn, f *http2.Framer, stream uint32) {
					arrived.Add(1)
					if toRefuse.Add(-1) >= 0 {
						refuse(f, stream)
					} else {
						acknowledge(f, stream)
					}
				}))

				key := strings.Repeat("k", size)

				toRefuse.Store(1)
				if err := writeKey(t, conn, key); err != nil || arrived.Load() != 2 {
					t.Errorf("one refusal: got %v after %d requests, want success after 2", err, arrived.Load())
				}

				toRefuse.Store(2)
				if err := writeKey(t, conn, key); !product.IsRefused(err) || arrived.Load() != 4 {
					t.Errorf("two refusals: got %v after %d requests, want a refusal after 4", err, arrived.Load())
				}
			})
		}
	}
}

func TestGRPCResentWriteThatMayHaveArrivedIsUnknown(t *testing.T) {
	var arrived atomic.Int32
	conn := dial(t, grpcKVSpec, serveFrames(t, func(conn net.Conn, f *http2.Framer, stream uint32) {
		if arrived.Add(1) == 1 {
			_ = f.WriteRSTStream(stream, http2.ErrCodeRefusedStream)
		} else {
			_ = conn.Close()
		}
	}))

	if err := writeKey(t, conn, "k"); err == nil || product.IsRefused(err) || arrived.Load() != 2 {
		t.Errorf("got %v after %d requests, want an unknown outcome after 2", err, arrived.Load())
	}
}

func TestGRPCReplacesSilentConnection(t *testing.T) {
	arrived := make(chan net.Conn)
	conn := dial(t, grpcKVSpec, serveFrames(t, func(conn net.Conn, _ *http2.Framer, _ uint32) { arrived <- conn }))

	expiredWrite := func() (used net.Conn) {
		ctx, expire := context.WithCancelCause(t.Context())
		go func() {
			used = <-arrived
			expire(context.DeadlineExceeded)
		}()

		err := conn.Do(ctx, &loadgen.Op{Kind: loadgen.Set})
		if product.IsRefused(err) || !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %v, want a timeout with an unknown outcome", err)
		}
		return used
	}

	// A tight loop would only waste CPU time.
	pace := time.NewTicker(10 * time.Millisecond)
	defer pace.Stop()

	began := time.Now()
	for first := expiredWrite(); expiredWrite() == first; <-pace.C {
		if time.Since(began) > time.Minute {
			t.Fatal("the silent connection is still in use")
		}
	}
	if took := time.Since(began); took < 500*time.Millisecond {
		t.Errorf("the connection was replaced after only %v of silence", took)
	}
}

func TestGRPCOpensAFixedPoolBeforeItIsNeeded(t *testing.T) {
	const conns = 8
	opened := make(chan struct{}, 2*conns)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header().Set("Content-Type", "application/grpc")
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
		_, _ = w.Write(make([]byte, 5)) // an empty message
	}))

	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			opened <- struct{}{}
		}
	}

	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	t.Cleanup(server.Close)

	must(0, writeKey(t, dialEtcd(t, nil, server.URL, fmt.Sprint(conns)), "k"))(t)
	for i := range conns {
		select {
		case <-opened:
		case <-time.After(time.Minute):
			t.Fatalf("got %d connections after one write, want %d", i, conns)
		}
	}
}

func TestGRPCReconnectsWithoutBackoff(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	defer func() { _ = listener.Close() }()
	var accepted atomic.Int32
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			accepted.Add(1)
			_ = conn.Close()
		}
	}()

	conn := dial(t, grpcKVSpec, listener.Addr().String())
	for want := int32(1); want <= 5; want++ {
		if err := writeKey(t, conn, "k"); !product.IsRefused(err) || accepted.Load() < want {
			t.Fatalf("got %v after %d connections, want a refusal after %d", err, accepted.Load(), want)
		}
	}
}

func TestGRPCUsesTheRequestedConnections(t *testing.T) {
	const clients = 6
	for conns, want := range map[string]int{"auto": 1, "3": 3, "per-client": clients} {
		arrived := make(chan string, clients)
		answer := make(chan struct{})
		conn := dialEtcd(t, nil, serveGRPC(t, nil, func(r *http.Request, _ string) (int, string) {
			arrived <- r.RemoteAddr
			<-answer
			return 0, ""
		}), conns)

		var calls sync.WaitGroup
		var ops [clients]loadgen.Op
		sources := map[string]bool{}
		for i := range ops {
			ops[i].Kind = loadgen.Set
			calls.Go(func() { _ = conn.Do(t.Context(), &ops[i]) })
			sources[<-arrived] = true
		}

		close(answer)
		calls.Wait()

		if last := &ops[clients-1]; len(sources) != want || last.Conns != want || last.Depth != clients/want {
			t.Errorf("--conns %s: got %d connections, recorded as %d with depth %d, want %d", conns, len(sources),
				last.Conns, last.Depth, want)
		}
	}
}

func TestGRPCWithTLSAndCredentials(t *testing.T) {
	config, withCert, withoutCert := mutualTLS(t)
	target := serveGRPC(t, config, func(r *http.Request, _ string) (int, string) {
		if got := r.Header.Get("Authorization"); got != "Bearer "+password {
			return 16, got
		}
		return 0, ""
	})

	const text = grpcKVSpec + "credentials: {password_env: PASSWORD}\n"
	t.Setenv("PASSWORD", password)
	must(0, writeKey(t, dial(t, text+withCert, target), "k"))(t)
	for name, entry := range map[string]string{"no client certificate": withoutCert, "untrusted server": ""} {
		if err := writeKey(t, dial(t, text+entry, target), "k"); !product.IsRefused(err) {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}
	}

	t.Setenv("PASSWORD", "hunter3")
	const want = "write: got gRPC status 16 Bearer REDACTED"
	if err := writeKey(t, dial(t, text+withCert, target), "k"); fmt.Sprint(err) != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestGRPCLogin(t *testing.T) {
	var logins atomic.Int32
	target := serveGRPC(t, nil, func(r *http.Request, message string) (int, string) {
		switch token := r.Header.Get("Authorization"); {
		case token == "token2":
			return 0, ""
		case token != "":
			return 16, "expired"
		case strings.HasSuffix(message, password):
			return 0, fmt.Sprint("\x12\x06token", logins.Add(1))
		}
		return 3, "wrong password"
	})

	text := strings.Replace(grpcKVSpec, "body:", `headers: {Authorization: "{{token}}"}, body:`, 1) + `
credentials: {password_env: PASSWORD}
login:
  grpc: etcdserverpb.Auth/Authenticate
  body: '{"password": {{password | json}}}'
  capture: {token: json.token}
  expired: json.code == 16
`

	t.Setenv("PASSWORD", password)
	conn := dial(t, text, target)
	if err := writeKey(t, conn, "k"); !product.IsRefused(err) {
		t.Errorf("expired token: got %v, want a refusal", err)
	}

	must(0, writeKey(t, conn, "k"))(t)

	t.Setenv("PASSWORD", "hunter3")
	if err := writeKey(t, dial(t, text, target), "k"); !product.IsFatal(err) {
		t.Errorf("wrong password: got %v, want a fatal error", err)
	}
}

func TestGRPCMistakesGetOneLine(t *testing.T) {
	for _, c := range []struct{ old, changed, want string }{
		{"descriptors: etcd", "", "descriptors: missing"},
		{"etcd\n", "absent.binpb\n", "s.yaml:3: descriptors: open"},
		{"etcd\n", "starter.yaml\n", `descriptors: "starter.yaml", want the output of protoc`},
		{"etcd\n", "etcd\ngateway: true\n", "gateway: no request has both"},
		{"KV/Put", "KV.Put", `s.yaml:4: write.grpc: "etcdserverpb.KV.Put", want a service and a method`},
		{"KV/Put", "KV/Set", `s.yaml:4: write.grpc: unknown method "etcdserverpb.KV/Set", want one of`},
		{"value: json.kvs.0.value, ", "", "read.value: missing"},
		{"definite:", "ready: {grpc: a/B, http: GET /}\ndefinite:", "needs the key gateway"},
		{"read: {", "gateway: true\nread: {http: GET /, ", "read: want the same protocol"},
	} {
		f, err := Parse("s.yaml", []byte(fileHeader+strings.Replace(grpcKVSpec, c.old, c.changed, 1)))
		if err == nil {
			_, _, err = f.Attach(nil, []string{"unused:1"}) // it does not connect
		}
		if text := fmt.Sprint(err); !strings.Contains(text, c.want) || strings.Contains(text, "\n") {
			t.Errorf("%q: got %v, want one line with %q", c.changed, err, c.want)
		}
	}
}

func TestEarlyCallIsSentWhenDue(t *testing.T) {
	clk := loadgen.NewClock()
	var arrived atomic.Int64
	conn := dialEtcd(t, nil, serveGRPC(t, nil, func(*http.Request, string) (int, string) {
		arrived.Store(int64(clk.Now()))
		return 0, ""
	}), "1")

	for _, connection := range []string{"new", "open"} {
		op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("k"), Intended: clk.Now() + 20*time.Millisecond}
		must(0, conn.Do(t.Context(), op))(t)
		if early := op.Intended - time.Duration(arrived.Load()); early > 0 {
			t.Errorf("on the %s connection, the call arrived %v before it was due", connection, early)
		}
	}
}
