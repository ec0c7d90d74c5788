package page_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/peers/league/page"
)

// TestPublishedLeague holds docs/peers/league to its rows: raftmark-peers league --draw -o docs/peers/league writes it.
func TestPublishedLeague(t *testing.T) {
	t.Parallel()
	published, dir := filepath.Join("..", "..", "..", "..", "docs", "peers", "league"), t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(published)); err != nil {
		t.Fatal(err)
	}
	l, err := page.Read(dir, league.Products())
	if errors.Is(err, page.ErrEmpty) {
		if strings.Contains(read(t, dir, "README.md"), "figures/") {
			t.Error("the page shows a figure, and there are no rows that it could be of")
		}
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Write(); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"README.md", "index.html", page.DataFile, "figures/waits.svg", "figures/waits.csv"} {
		if read(t, dir, name) != read(t, published, name) {
			t.Errorf("docs/peers/league/%s is not what its rows make of it: raftmark-peers league --draw -o docs/peers/league",
				name)
		}
	}
}
