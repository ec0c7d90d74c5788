//go:build unix

package loadcommand

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// loadIntoPipe runs a load whose flag names a pipe, and returns the report once read has returned too.
func loadIntoPipe(t *testing.T, flag string, read func(pipe io.Reader)) (report Report) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}

	done := make(chan struct{})
	go func() {
		defer close(done)
		if pipe, err := os.Open(path); err == nil {
			read(pipe)
			_ = pipe.Close() // it was only read
		}
	}()

	stdout, err := runAgainstAnsweringTarget("-r 1000/s -w 0 -d 100ms --read-share 0 " + flag + " " + path)
	if json.Unmarshal(stdout, &report) != nil {
		t.Fatalf("%s: got no report, and the error %v", flag, err)
	}
	<-done
	return report
}

func TestPipeGetsEveryRow(t *testing.T) {
	for flag, headerLines := range map[string]int{"--all-ops": 1, "--history": 2} {
		var text []byte
		report := loadIntoPipe(t, flag, func(pipe io.Reader) {
			if unzipped, err := gzip.NewReader(pipe); err == nil {
				text, _ = io.ReadAll(unzipped) // an error leaves rows missing
			}
		})

		rows := strings.Count(string(text), "\n") - headerLines
		if int64(rows) != report.Stats.Offered || len(report.Failures) > 0 {
			t.Errorf("%s: got %d of %d rows, and the failures %q", flag, rows, report.Stats.Offered, report.Failures)
		}
	}
}

func TestFullDeviceFailsTheLoad(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip(err)
	}
	stdout, err := runAgainstAnsweringTarget("-r 1000/s -w 0 -d 20ms --read-share 0 --all-ops /dev/full")
	var report Report
	if json.Unmarshal(stdout, &report) != nil || err == nil || len(report.Failures) != 1 {
		t.Errorf("got the error %v and the failures %q, want one of each", err, report.Failures)
	}
}
