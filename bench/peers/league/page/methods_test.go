package page_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/peers/league/page"
)

// testdata/league-1.json is part of the data that an earlier release published.
func TestDataOfVersion1OpensWhole(t *testing.T) {
	t.Parallel()
	stored, dir := read(t, "testdata", "league-1.json"), t.TempDir()
	write(t, stored, dir, page.DataFile)
	write(t, readme, dir, "README.md")
	redraw := func(schema string) {
		t.Helper()
		l, err := page.Read(dir, league.Products())
		if err == nil {
			_, err = l.Write()
		}
		if err != nil {
			t.Fatal(err)
		}
		written := read(t, dir, page.DataFile)
		for line := range strings.Lines(strings.Replace(stored, "raftmark.league/1", schema, 1)) {
			if !strings.Contains(written, strings.TrimRight(line, ",\n")) {
				t.Errorf("%s: the data lack %s", schema, line)
			}
		}
		wantTexts(t, dir, "1.46 s", "32.4 s", "Method 1 drew")
	}
	redraw("raftmark.league/1")
	if err := (cell{server: "etcd", settings: "tuned", waits: around(1200, 20), suffix: "-m2"}).write(dir); err != nil {
		t.Fatal(err)
	}
	redraw("raftmark.league/2")
}

func TestMethodsAreNotMixed(t *testing.T) {
	t.Parallel()
	dir, l := made(t, append(whole(),
		cell{server: "raft", settings: "tuned", waits: around(1300, 20), suffix: "-m2"},
		cell{server: "raft", settings: "short", waits: around(200, 20), suffix: "-m2"},
		cell{server: "slow-copy", settings: "default", waits: around(29000, 20), suffix: "-m2"})...)
	earlier := strings.Replace(equal, "1 s,", "1 s †,", 1)
	if got, want := l.Finding(), earlier+"1.1 s (Raft) to 2.0 s (Slow Copy)"; got != want {
		t.Errorf("got the finding %q, want %q", got, want)
	}
	wantTexts(t, dir, "Leader killed, 150 ms timeout", "200 ms [", "s] †", "Earlier rows (method 1)")
	want := []string{"Slow Copy, 1 s timeout, when the leader is killed: lost 3 of 5000 acknowledged writes †"}
	if got := l.Losses(); !slices.Equal(got, want) {
		t.Errorf("got the losses %q, want %q", got, want)
	}
	if err := (cell{server: "slow-copy", settings: "tuned", waits: around(2400, 20), suffix: "-m2"}).write(dir); err != nil {
		t.Fatal(err)
	}
	if got, want := drawn(t, dir).Finding(), equal+"1.3 s (Raft) to 2.4 s (Slow Copy)"; got != want {
		t.Errorf("with all rows measured again: got the finding %q, want %q", got, want)
	}
}

func TestLossesAsShipped(t *testing.T) {
	t.Parallel()
	stock := cell{
		server: "slow-copy", settings: "shipped", fault: faultkind.PowerLoss, waits: around(900, 6), lost: 41, suffix: "-m2",
	}
	dir, l := made(t, stock,
		cell{server: "slow-copy", settings: "default", fault: faultkind.PowerLoss, waits: around(3000, 6), suffix: "-m2"})
	if len(l.Losses()) != 0 || len(l.ShippedLosses()) != 1 || !strings.HasSuffix(l.Finding(), "3.0 s (Slow Copy)") {
		t.Errorf("got %q, the losses %q, and as shipped %q", l.Finding(), l.Losses(), l.ShippedLosses())
	}
	wantTexts(t, dir, "As shipped, when all nodes lose power, Slow Copy lost acknowledged writes.", "41 of 5,000 in 6 trials",
		"0 of 5,000 in 6 trials", "as shipped: in a cache", "https://example.com/sync", "hardened: sync always")
	if _, l = made(t, stock); !strings.HasPrefix(l.Finding(), "With shipped settings") {
		t.Errorf("got the finding %q for a league of one row as shipped", l.Finding())
	}
}
