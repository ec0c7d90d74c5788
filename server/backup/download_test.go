package backup

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
)

// serve starts an HTTP server for the duration of the test, and returns its address.
func serve(t *testing.T, handler http.HandlerFunc) string {
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func TestDownloadRetriesUntilANodeServesTheBackup(t *testing.T) {
	file := encode(t, testHeader, pattern(3*frameBytes), 1000)
	var requests atomic.Int32
	var progress int64
	d := Download{
		Timeout:  time.Minute,
		Progress: func(n int64) { progress = n },
		Admins: []string{
			serve(t, http.NotFound),
			serve(t, func(w http.ResponseWriter, _ *http.Request) {
				if requests.Add(1) == 1 {
					http.Error(w, `{"error": "no leader"}`, http.StatusServiceUnavailable)
					return
				}
				_, _ = w.Write(file)
			}),
		},
	}

	path := filepath.Join(t.TempDir(), "backup")
	h, size, err := d.ToFile(t.Context(), path)
	if err != nil || h != testHeader || size != int64(len(file)) || progress != size {
		t.Fatalf("got header %+v, size %d, progress %d and error %v, want the complete backup", h, size, progress, err)
	}
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, file) {
		t.Errorf("the downloaded file differs: got %d bytes, want %d (error: %v)", len(got), len(file), err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got file info %v and error %v, want mode 0600", info, err)
	}
}

func TestFailedDownloadKeepsTheEarlierBackup(t *testing.T) {
	file := encode(t, testHeader, pattern(frameBytes), 1000)
	for want, handler := range map[string]http.HandlerFunc{
		"does not serve backups": http.NotFound,
		"truncated":              func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(file[:len(file)-1]) },
		"checksum mismatch": func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write(bytes.Replace(file, []byte{1, 2, 3}, []byte{1, 2, 4}, 1))
		},
		"aborted the backup: disk failed": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Trailer", ErrorTrailer)
			_, _ = w.Write(file[:len(file)/2])
			w.Header().Set(ErrorTrailer, "disk failed")
		},
		"sent nothing": func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write(file[:len(file)/2])
			<-t.Context().Done()
		},
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, "backup")
		if err := os.WriteFile(path, []byte("earlier"), 0o600); err != nil {
			t.Fatal(err)
		}
		d := Download{Admins: []string{serve(t, handler)}, Timeout: time.Minute}
		if want == "sent nothing" {
			d.Timeout = 100 * time.Millisecond
		}
		if _, _, err := d.ToFile(t.Context(), path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want an error that contains %q", err, want)
		}
		got, _ := os.ReadFile(path)
		if entries, _ := os.ReadDir(dir); len(entries) != 1 || string(got) != "earlier" {
			t.Errorf("after the error %s: got directory entries %v and content %.20q, want only the earlier backup", want,
				entries, got)
		}
	}
}

func TestDownloadSwitchesNodesAfterStall(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	file := encode(t, testHeader, pattern(3*heldBackBytes), 1000)
	for _, bytesBeforeStall := range []int{100, 2 * heldBackBytes} {
		d := Download{
			Timeout: 2 * time.Second,
			Admins: []string{
				serve(t, func(w http.ResponseWriter, r *http.Request) {
					_, _ = w.Write(file[:bytesBeforeStall])
					w.(http.Flusher).Flush()
					<-t.Context().Done()
				}),
				serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(file) }),
			},
		}

		path := filepath.Join(t.TempDir(), "backup")
		_, _, err := d.ToFile(t.Context(), path)
		if got, _ := os.ReadFile(path); err != nil || !bytes.Equal(got, file) {
			t.Errorf("Download.ToFile, first node stalls after %d bytes: got %d bytes, want all %d (error: %v)",
				bytesBeforeStall, len(got),
				len(file), err)
		}

		// An io.Writer cannot be rewound. Download.To therefore buffers the first heldBackBytes, and can switch to another
		// node only before it has written any of them.
		var out bytes.Buffer
		_, _, err = d.To(t.Context(), &out)
		if isComplete := bytes.Equal(out.Bytes(), file); isComplete != (bytesBeforeStall < heldBackBytes) ||
			isComplete != (err == nil) {
			t.Errorf("Download.To, first node stalls after %d bytes: got %d of %d bytes and error %v, "+
				"want success only if the stall occurs within heldBackBytes", bytesBeforeStall, out.Len(), len(file), err)
		}
	}
}
