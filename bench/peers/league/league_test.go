package league

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
)

// readSample returns the league.json that a release published.
func readSample(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err == nil && filepath.Ext(name) == ".gz" {
		var unzipped io.Reader
		if unzipped, err = gzip.NewReader(bytes.NewReader(data)); err == nil {
			data, err = io.ReadAll(unzipped)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func readData(t *testing.T, data []byte) (*League, error) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, DataFile), data, 0o600); err != nil {
		t.Fatal(err)
	}
	return Read(dir)
}

func decode(t *testing.T, data []byte) (tree any) {
	t.Helper()
	if err := json.Unmarshal(data, &tree); err != nil {
		t.Fatal(err)
	}
	return tree
}

func TestStoredLeaguesOpenWhole(t *testing.T) {
	for name, want := range map[string][]string{
		"league-1.json": {
			"etcd 3.7.3, tuned settings, leader-kill (method 1)\n  outages in 20 of 20 trials: 1.54 s, 1.06 s,",
			"lost 0 of 10602 acknowledged writes", "by raftmark 1362410 on 2 processors (AMD EPYC)",
			"warning: run 1: garbage collection stopped the generator",
		},
		"league-2.json.gz": {"(method 1)", "shipped settings, power-loss (method 2)", "short settings", "> 10.0 s"},
	} {
		stored := readSample(t, name)
		l, err := readData(t, stored)
		if err != nil {
			t.Fatal(err)
		}

		kept, err := json.Marshal(l)
		if err != nil || !reflect.DeepEqual(decode(t, kept), decode(t, stored)) {
			t.Errorf("%s: the league differs from the file; error: %v", name, err)
		}

		text := l.Text()
		if got := strings.Count(text, "\n  outages in "); got != bytes.Count(stored, []byte(`{"server":`)) {
			t.Errorf("%s: the text has only %d of the rows", name, got)
		}
		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("%s: the text lacks %q", name, part)
			}
		}
	}
}

func TestUnknownSchemaIsRefused(t *testing.T) {
	if _, err := readData(t, []byte(`{"schema": "raftmark.league/9"}`)); err == nil {
		t.Error("got no error")
	}
}

func TestTextGivesTheReasonsForMissingAndInvalidRows(t *testing.T) {
	l := League{Rows: []Row{{Invalid: "busy", Unsure: true}}, Missing: map[string]string{"nats": "not found"}}
	for _, want := range []string{"INVALID: busy", "not all could be checked", "nats was not measured: not found"} {
		if !strings.Contains(l.Text(), want) {
			t.Errorf("the text lacks %q:\n%s", want, l.Text())
		}
	}
}

func TestStoredProbesArePrinted(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		DataFile:           {Data: readSample(t, "league-1.json")},
		"probes/nats.json": {Data: readSample(t, "probe.json")},
		"probes/README":    {},
	})
	if err != nil {
		t.Fatal(err)
	}

	l, err := Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"waits for 0 fsyncs and 1 round trip", "2.00 [1.99, 2.00]", "writes were LOST"} {
		if text := l.Text(); !strings.Contains(text, want) {
			t.Errorf("want %q in the text that ends with\n%s", want, text[len(text)-2000:])
		}
	}
}
