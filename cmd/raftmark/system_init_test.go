package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/poll"
)

// executeSubcommand runs a subcommand without the root command, and returns its standard output.
func executeSubcommand(cmd *cobra.Command, args ...string) ([]byte, error) {
	var out bytes.Buffer
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	cmd.SetArgs(append([]string{}, args...))
	err := cmd.Execute()
	return out.Bytes(), err
}

func TestSystemInitWritesValidFileAndNeverOverwrites(t *testing.T) {
	for _, template := range append(systemfile.Builtin(), "") {
		name := filepath.Join(t.TempDir(), "s.yaml")
		if _, err := executeSubcommand(newSystemInitCommand(), "--from", template, name); err != nil {
			t.Fatal(err)
		}
		file, err := systemfile.Load(name)
		if err == nil {
			_, err = file.Product(nil)
		}
		if err != nil {
			t.Errorf("--from %q: %v", template, err)
		}
		if _, err := executeSubcommand(newSystemInitCommand(), name); err == nil {
			t.Errorf("--from %q: a second system init succeeded, want a refusal to overwrite the file", template)
		}
	}

	if out, err := executeSubcommand(newSystemInitCommand(), "-"); err != nil || !bytes.Equal(out, systemfile.Starter()) {
		t.Errorf("system init -: got %s and error %v, want the starter template", out, err)
	}
	if _, err := executeSubcommand(newSystemInitCommand(), "--from", "typo", "-"); err == nil {
		t.Error("--from accepts an unknown name")
	}
}

func TestSystemSchemaIsJSON(t *testing.T) {
	var schema struct{ Properties map[string]any }
	out, err := executeSubcommand(newSystemSchemaCommand())
	if err != nil || json.Unmarshal(out, &schema) != nil || schema.Properties["start"] == nil {
		t.Errorf("got %s and error %v, want a JSON schema with the property start", out, err)
	}
}

func TestLoadWithSystemFileQuotesErrorReply(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/put") {
			requests.Add(1)
		}
		http.Error(w, "read-only", http.StatusForbidden)
	}))
	defer server.Close()

	var stderr string
	poll.Longer(t, "a second write, which follows the first reply", 200*time.Millisecond, func(d time.Duration) bool {
		requests.Store(0)
		_, _, stderr = runInProcess(t.Context(), "load", "--system", "etcd", "--targets", server.URL,
			"--set", "api=gateway,durability=none", "--max-data", "1GiB", "--connect-timeout", d.String())
		return requests.Load() > 1
	})
	if !strings.Contains(stderr, "write: got HTTP 403 read-only (with api=gateway, durability=none, "+
		"election_timeout=1000, reads=linearizable;") {
		t.Errorf("got %s, want an error that quotes the server's HTTP 403 reply and the system's variables", stderr)
	}
}
