package localweb

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

// policy is the Content-Security-Policy header. It allows inline scripts and styles, because reports that the page
// opens as blob URLs inherit the policy.
const policy = "default-src 'self' 'unsafe-inline' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

const requestBytesMax = 4 << 10

// Server is an HTTP server on the loopback interface.
type Server struct {
	mux     *http.ServeMux
	http    *http.Server
	address string
	token   string
	cancel  context.CancelFunc
	serving sync.RWMutex // read-locked by each request
}

// Start listens on the given port, or on a free port if it is 0. It serves style as /style.css, and the "web" directory
// of each file system in files at the root path.
func Start(port int, style string, files ...fs.FS) (*Server, error) {
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return nil, fmt.Errorf("open the port of the page: %w", err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	s := &Server{mux: http.NewServeMux(), address: l.Addr().String(), token: rand.Text(), cancel: cancel}
	s.http = &http.Server{
		Handler:        http.HandlerFunc(s.serve),
		ReadTimeout:    time.Minute,
		WriteTimeout:   2 * time.Minute,
		MaxHeaderBytes: 64 << 10,
		BaseContext:    func(net.Listener) context.Context { return ctx },
	}

	s.Public("GET /style.css", func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "style.css", time.Time{}, strings.NewReader(style))
	})
	s.Public("GET /{name}", func(w http.ResponseWriter, r *http.Request) { serveFile(w, r, files, r.PathValue("name")) })
	s.Public("GET /{$}", func(w http.ResponseWriter, r *http.Request) { serveFile(w, r, files, "index.html") })
	go func() { _ = s.http.Serve(l) }() // Serve returns when Close is called
	return s, nil
}

func serveFile(w http.ResponseWriter, r *http.Request, files []fs.FS, name string) {
	for _, f := range files {
		if text, err := fs.ReadFile(f, "web/"+name); err == nil {
			http.ServeContent(w, r, name, time.Time{}, strings.NewReader(string(text)))
			return
		}
	}
	http.NotFound(w, r)
}

// URL returns the address of the page.
func (s *Server) URL() string { return "http://" + s.address + "/" }

// PrivateURL returns the address of the page with the token.
func (s *Server) PrivateURL() string { return s.URL() + "#" + s.token }

// Public adds a route that needs no token.
func (s *Server) Public(pattern string, handler http.HandlerFunc) { s.mux.HandleFunc(pattern, handler) }

// Private adds a route that needs the token as a bearer token.
func (s *Server) Private(pattern string, handler http.HandlerFunc) {
	s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+s.token)) != 1 {
			http.Error(w, "wrong or missing token: open the full address that raftmark printed", http.StatusUnauthorized)
			return
		}
		handler(w, r)
	})
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	s.serving.RLock()
	defer s.serving.RUnlock()

	host := HostName(r.Host)
	origin := r.Header.Get("Origin")
	switch {
	case r.Context().Err() != nil:
		http.Error(w, "the server is stopping", http.StatusServiceUnavailable)
	case host != "127.0.0.1" && host != "localhost":
		http.Error(w, fmt.Sprintf("Host %q: must be 127.0.0.1 or localhost", r.Host), http.StatusForbidden)
	case !SameOrigin(r):
		http.Error(w, fmt.Sprintf("Origin %q: must be http://%s", origin, r.Host), http.StatusForbidden)
	default:
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		r.Body = http.MaxBytesReader(w, r.Body, requestBytesMax)
		s.mux.ServeHTTP(w, r)
	}
}

// Close cancels all requests, closes their connections, and waits for their handlers.
func (s *Server) Close() {
	s.cancel()
	_ = s.http.Close() // only fails if the listener is already closed
	s.serving.Lock()
	defer s.serving.Unlock()
}
