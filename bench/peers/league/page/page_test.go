package page_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/peers/league/page"
)

// The beginnings of a headline.
const (
	equal    = "With failure detection set to 1 s, the median outage when the leader is killed is "
	defaults = "With default timeouts, which differ by server, the median outage when the leader is killed is "
)

// whole is a league of two servers, the one slow and forgetful.
func whole() []cell {
	return []cell{
		{server: "slow-copy", settings: "default", waits: around(31000, 20), lost: 12},
		{server: "slow-copy", settings: "tuned", waits: around(2000, 20), lost: 3},
		{server: "raft", settings: "default", waits: around(1400, 20)},
		{server: "raft", settings: "tuned", waits: around(1100, 20)},
		{server: "raft", settings: "default", fault: faultkind.PowerLoss, waits: around(2500, 5)},
	}
}

func TestWhoWaitsAndWhatWasLost(t *testing.T) {
	t.Parallel()
	dir, l := made(t, whole()...)
	const title = equal + "1.1 s (Raft) to 2.0 s (Slow Copy)"
	if got := l.Finding(); got != title {
		t.Errorf("got the finding %q, want %q", got, title)
	}
	wantTexts(t, dir, title, "1 of 2 servers ran with stricter durability settings than they ship with: Slow Copy.",
		"sync always",
		"Slow Copy 3.2.1 (copy 4)",
		"Of the writes that they had acknowledged, Slow Copy lost 15 of 10,000 (all losses when the leader is killed);",
		"the others lost none in these rows.",
		"in the memory of the leader",
		"raftmark-peers league --servers slow-copy --faults leader-kill --trials 20", "Example")
	markdown := read(t, dir, "README.md")
	if !strings.HasPrefix(markdown, "# A league\n\n<!-- finding -->\n**With") ||
		!strings.Contains(markdown, "\n<!-- /finding -->\n\nMine.\n\n<!-- rows -->\n|") || strings.Contains(markdown, "old\n") {
		t.Errorf("got the README\n%s", markdown)
	}
	if !strings.Contains(markdown, "[Slow Copy](slow-copy.md)") {
		t.Error("the README does not lead to the page of a server")
	}
}

// The headline compares equal timeouts only, and the sentence about frozen leaders comes from frozen leaders.
func TestHeadlineComparesEqualTimeouts(t *testing.T) {
	t.Parallel()
	dir, l := made(t, append(whole(),
		cell{server: "old", settings: "default", waits: around(100, 20)},
		cell{server: "lease", settings: "tuned", waits: around(23000, 20)},
		cell{server: "raft", settings: "default", fault: faultkind.LeaderPause, waits: around(260, 5)},
		cell{server: "raft", settings: "tuned", fault: faultkind.LeaderPause, waits: around(1700, 5)},
		cell{server: "slow-copy", settings: "tuned", fault: faultkind.LeaderPause, waits: around(4000, 5)})...)
	if got, want := l.Finding(), equal+"1.1 s (Raft) to 2.0 s (Slow Copy)"; got != want {
		t.Errorf("got the finding %q, want %q", got, want)
	}
	wantTexts(t, dir, "only a timeout can detect the failure, it is 1.7 s to 4.0 s.", "Old (timeout not configurable)",
		"Lease (minimum 20 s)", "at 20 s: 23.0 s", "limited by that timeout: Raft, default timeout, when the leader is frozen.")
	_, l = made(t, cell{server: "lease", settings: "tuned", waits: around(23000, 20)})
	if got := l.Finding(); !strings.Contains(got, "server's minimum") || !strings.HasSuffix(got, "23 s (Lease)") {
		t.Errorf("got the finding %q for a valid row at the server's minimum timeout", got)
	}
}

// The first screen names the servers whose durability settings the league changes.
func TestHardenedServers(t *testing.T) {
	t.Parallel()
	var hardened []string
	for _, p := range league.Products() {
		if p.Hardened != "" {
			hardened = append(hardened, p.Name)
		}
	}
	slices.Sort(hardened)
	if want := []string{"nats", "patroni", "redis", "rediscluster"}; !slices.Equal(hardened, want) {
		t.Errorf("got %v, want %v", hardened, want)
	}
}

// What is published is one small file, from which all else is made again.
func TestMadeAgainFromTheData(t *testing.T) {
	t.Parallel()
	dir, _ := made(t, whole()...)
	if err := league.NoteMissing(dir, map[string]string{"old": "no old here"}); err != nil {
		t.Fatal(err)
	}
	drawn(t, dir)
	copied := t.TempDir()
	write(t, read(t, dir, page.DataFile), copied, page.DataFile)
	write(t, readme, copied, "README.md")
	drawn(t, copied)
	for _, name := range []string{"index.html", "README.md", "league.json", "figures/waits.svg", "figures/waits.csv"} {
		if read(t, dir, name) != read(t, copied, name) {
			t.Errorf("%s differs when it is made from the data", name)
		}
	}
}

// What was published goes on where it stopped on another machine: only what is measured there is replaced.
func TestMeasuredElsewhere(t *testing.T) {
	t.Parallel()
	published, _ := made(t, whole()...)
	dir := t.TempDir()
	write(t, strings.ReplaceAll(read(t, published, page.DataFile), "v1.2.3", "v1.2.4"), dir, page.DataFile)
	write(t, readme, dir, "README.md")
	for _, c := range []cell{
		{server: "raft", settings: "default", waits: around(700, 20)},
		{server: "slow-copy", settings: "default", fault: faultkind.PowerLoss, waits: around(3000, 5)},
		{server: "slow-copy", settings: "default", waits: around(9000, 20), lateMs: 999}, // which does not hold
		{server: "raft", settings: "tuned", waits: around(1000, 20), lateMs: 999, lost: 7},
	} {
		if err := c.write(dir); err != nil {
			t.Fatal(err)
		}
	}
	const want = equal + "2.0 s (Slow Copy)"
	if got := drawn(t, dir).Finding(); got != want {
		t.Errorf("got the finding %q, want %q", got, want)
	}
	wantTexts(t, dir, "700 ms", "31.0 s", "Raft lost 7 of", // which no earlier row makes undone
		"May 2026, by raftmark v1.2.4 and v1.2.3")
	if rows := strings.Count(read(t, dir, page.DataFile), `{"server":`); rows != len(whole())+1 {
		t.Errorf("%d rows, want those that were published and a new one", rows)
	}
}

func TestRowsOfABusyMachineSayNothing(t *testing.T) {
	t.Parallel()
	cells := whole()
	cells[1].lateMs, cells[3].lateMs = 45, 4 // which is less than a hundredth of its wait
	dir, l := made(t, cells...)
	if got, want := l.Finding(), equal+"1.1 s (Raft)"; got != want {
		t.Errorf("got the finding %q, want %q", got, want)
	}
	wantTexts(t, dir, "the host was too busy: the load generator was 45 ms late", "invalid")
	for i := range cells {
		cells[i].lateMs = 45
	}
	dir, l = made(t, cells...)
	if got := l.Finding(); got != "" {
		t.Errorf("got the finding %q of rows that do not hold", got)
	}
	wantTexts(t, dir, "INVALID")
}

func TestMissingRowsAreNamed(t *testing.T) {
	t.Parallel()
	dir, _ := made(t, whole()...)
	if err := league.NoteMissing(dir, map[string]string{
		"old": "no old here; apt install old", "slow-copy-default-power-loss": "its nodes did not serve\nand more",
	}); err != nil {
		t.Fatal(err)
	}
	drawn(t, dir)
	wantTexts(t, dir, "Old: no old here; apt install old.", "Raft, 1 s timeout, when all nodes lose power.",
		"Slow Copy, default timeout, when all nodes lose power: its nodes did not serve.")
}

func TestTrialsThatDidNotEnd(t *testing.T) {
	t.Parallel()
	given := "leader-kill trial %: no acknowledgement until its end: the outage is a lower bound"
	dir, l := made(t, cell{
		server: "raft", settings: "default", waits: []float64{1000, 180_000, 170_000}, planned: 20,
		notes: []string{strings.Replace(given, "%", "2", 1), strings.Replace(given, "%", "3", 1)},
	})
	if got, want := l.Finding(), defaults+"more than 170 s (Raft)"; got != want {
		t.Errorf("got the finding %q, want %q", got, want)
	}
	wantTexts(t, dir, "3 of 20", "> 170 s", "1.00 s to > 180 s")
}

// A disk that goes on ends a wait, too: what the server would have taken is not known then.
func TestWaitsThatLastAsLongAsTheFault(t *testing.T) {
	t.Parallel()
	waits := []float64{10_020, 10_060, 10_010, 9_990, 2_000}
	dir, l := made(t,
		cell{server: "raft", settings: "default", fault: faultkind.LeaderDiskStall, waits: waits, healedMs: 10_000},
		cell{server: "old", settings: "default", fault: faultkind.PowerLoss, waits: waits, healedMs: 500})
	if got, want := l.Finding(), "when all nodes lose power is 10 s (Old)"; !strings.HasSuffix(got, want) {
		t.Errorf("got the finding %q, want %q", got, want)
	}
	wantTexts(t, dir, "> 10.0 s", "2.00 s to > 10.0 s", "2.00 s to 10.1 s")
}

// Who is ahead by chance is not called the fastest.
func TestServersThatTrialsCannotTellApart(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		second, third float64
		want          string
	}{
		{1010, 1020, "1.0 s to 1.0 s; the ranking is inconclusive"},
		{1000, 9000, "1.0 s (Raft; equivalent within 10% to Slow Copy) to 9.0 s (Old)"},
		{1010, 9000, "1.0 s (Raft; inconclusive against Slow Copy) to 9.0 s (Old)"},
		{8900, 9000, "1.0 s (Raft) to 9.0 s (Old; inconclusive against Slow Copy)"},
	} {
		_, l := made(t, cell{server: "raft", settings: "default", waits: around(1000, 20)},
			cell{server: "slow-copy", settings: "default", waits: around(c.second, 20)},
			cell{server: "old", settings: "default", waits: around(c.third, 20)})
		if got := l.Finding(); got != defaults+c.want {
			t.Errorf("got the finding %q, want one that ends in %q", got, c.want)
		}
	}
}

func TestFoldersWithoutALeague(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if _, err := page.Read(dir, servers); !errors.Is(err, page.ErrEmpty) {
		t.Errorf("got %v, want %v", err, page.ErrEmpty)
	}
	write(t, `{"schema": "raftmark.league/9"}`, dir, page.DataFile)
	if _, err := page.Read(dir, servers); err == nil || !strings.Contains(err.Error(), "raftmark.league/9") {
		t.Errorf("got %v, want an error of the schema", err)
	}
	dir, _ = made(t, whole()...)
	if err := os.Truncate(filepath.Join(dir, "cells", "raft-default-leader-kill", "summary.json"), 99); err != nil {
		t.Fatal(err)
	}
	if _, err := page.Read(dir, servers); err == nil || !strings.Contains(err.Error(), "raft-default-leader-kill") {
		t.Errorf("got %v, want an error of the cell", err)
	}
}

func TestReadmeEscapesTheTextOfRows(t *testing.T) {
	t.Parallel()
	dir, _ := made(t, whole()...)
	data := strings.ReplaceAll(read(t, dir, page.DataFile), `"planned"`, `"conditions":"<img src=x> [a](b)","planned"`)
	dir = t.TempDir()
	write(t, data, dir, page.DataFile)
	got := string(drawn(t, dir).Fill([]byte("<!-- finding -->\n<!-- /finding -->\n<!-- rows -->\n<!-- /rows -->\n")))
	if strings.Contains(got, "<img") || !strings.Contains(got, `&lt;img src=x> \[a\](b)`) {
		t.Errorf("the conditions are not escaped:\n%s", got)
	}
}
