package localcluster

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/cluster"
)

func newAddRequest(contentType string) *http.Request {
	r := httptest.NewRequest(http.MethodPost, "/add", strings.NewReader("{}"))
	r.Header.Set("Content-Type", contentType)
	return r
}

// keep starts the supervisor. The supervisor's state file is removed after stop returns, so stop must wait for requests
// in progress, which could otherwise write the file again.
func TestSupervisorWaitsForRequestsInProgress(t *testing.T) {
	dir := t.TempDir()
	supervisor, stop, err := keep(&cluster.Cluster{}, dir, State{})
	if err != nil {
		t.Fatal(err)
	}

	started := make(chan struct{})
	release := make(chan struct{})
	handler := supervisor.serve(func(context.Context, Node) (Node, error) {
		close(started)
		<-release
		return Node{}, nil
	})

	response := httptest.NewRecorder()
	go handler(response, newAddRequest("application/json"))
	<-started
	go func() {
		for supervisor.begin() { // begin returns false once stop has been called
			supervisor.serving.Done()
			runtime.Gosched()
		}
		close(release)
	}()

	stop()
	if response.Code != http.StatusOK || response.Body.Len() == 0 {
		t.Errorf("request in progress during stop: got status %d and body %q, want a complete response", response.Code,
			response.Body)
	}
	if err := os.Remove(filepath.Join(dir, StateFile)); err != nil {
		t.Fatal(err)
	}

	lateResponse := httptest.NewRecorder()
	supervisor.serve(supervisor.add)(lateResponse, newAddRequest("application/json"))
	if lateResponse.Code != http.StatusServiceUnavailable {
		t.Errorf("request after stop: got status %d, want %d", lateResponse.Code, http.StatusServiceUnavailable)
	}
}

func TestSupervisorRejectsNonJSONContentType(t *testing.T) {
	supervisor, stop, err := keep(&cluster.Cluster{}, t.TempDir(), State{})
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	for _, path := range []string{"/add", "/remove"} {
		r, err := http.Post("http://"+supervisor.state.Keeper+path, "text/plain", strings.NewReader(`{"id": 1}`))
		if err != nil {
			t.Fatal(err)
		}
		_ = r.Body.Close()
		if r.StatusCode != http.StatusUnsupportedMediaType {
			t.Errorf("%s with content type text/plain, which a browser form can send: got status %s, want 415", path, r.Status)
		}
	}
}
