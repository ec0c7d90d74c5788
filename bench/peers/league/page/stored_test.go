package page_test

import (
	"compress/gzip"
	"io"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/peers/league/page"
)

// testdata/league-2.json.gz is the league.json that release ea6dfe55 published, with 172 rows of both methods.
func TestDataOfVersion2OpensWhole(t *testing.T) {
	t.Parallel()
	zip, err := gzip.NewReader(strings.NewReader(read(t, "testdata", "league-2.json.gz")))
	if err != nil {
		t.Fatal(err)
	}
	stored, err := io.ReadAll(zip)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, string(stored), dir, page.DataFile)
	write(t, readme, dir, "README.md")
	l, err := page.Read(dir, league.Products())
	if err == nil {
		_, err = l.Write()
	}
	if err != nil {
		t.Fatal(err)
	}
	written := read(t, dir, page.DataFile)
	for line := range strings.Lines(string(stored)) {
		if !strings.Contains(written, strings.TrimRight(line, ",\n")) {
			t.Errorf("the data lack %s", line)
		}
	}
	// RabbitMQ's median outage after a leader kill, with the tuned timeout and method 2.
	wantTexts(t, dir, "308 ms", "Earlier rows (method 1)")
}
