package page_test

import (
	"errors"
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/peers/league/page"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/product"
)

// servers are those of the tests.
var servers = []product.Product{
	{Name: "raft", Title: "Raft", Promise: "synced to the disks of a majority", Tuned: "--election-timeout"},
	{
		Name: "slow-copy", Title: "Slow Copy", Promise: "in the memory of the leader", Tuned: "down-after",
		Hardened: "sync always",
		AsShipped: func() product.Product {
			return product.Product{Name: "slow-copy", Promise: "in a cache", Documentation: "https://example.com/sync"}
		},
	},
	{Name: "lease", Title: "Lease", Tuned: "ttl", TimeoutMin: 20 * time.Second},
	{Name: "old", Title: "Old", Promise: "synced to the disks of a majority", Install: "apt install old"},
}

// cell is what was measured, in the test's own words.
type cell struct {
	server, settings string // raft, default
	fault            string // default: the leader is killed
	waits            []float64
	planned          int // default: as many as there are
	lost             int64
	healedMs         float64 // after the fault; default: half a second after the wait
	lateMs           float64 // the generator
	notes            []string
	suffix           string // of the directory; default: none, as in method 1
}

func ptr(x float64) *float64 { return &x }

// write writes a cell as a league does.
func (c cell) write(dir string) error {
	if c.fault == "" {
		c.fault = faultkind.LeaderKill
	}
	if c.planned == 0 {
		c.planned = len(c.waits)
	}
	arm := result.Arm{
		Name:     "system=service",
		Config:   map[string]any{"faults": []any{map[string]any{"kind": c.fault, "trials": c.planned}}},
		Steady:   &result.Steady{SendLagUs: result.Quantiles{N: 800, P99: ptr(1000 * c.lateMs)}},
		Faults:   []result.FaultSummary{{Kind: c.fault, Trials: len(c.waits)}},
		Safety:   result.Safety{Acked: 5000, Checkable: 5000, Lost: c.lost, Linearizable: result.SafetyOK},
		Validity: c.notes,
	}
	s := result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{arm}}
	if c.lateMs > 0 {
		s.Arms[0].Validity = append(s.Arms[0].Validity, "run 1: the generator was late: 300 of 800 sends")
		s.Verdict = result.VerdictInvalid
	}
	var trials []result.Trial
	for i, ms := range c.waits {
		healed := c.healedMs
		if healed == 0 {
			healed = ms + 500
		}
		trials = append(trials, result.Trial{
			Arm: arm.Name, Kind: c.fault, Trial: i + 1, Node: 1, OutageMs: ms,
			FirstAckUs: int64(1e3 * ms), HealUs: int64(1e3 * healed),
		})
	}
	title := c.server
	for _, p := range servers {
		if p.Name == c.server {
			title = strings.ToLower(p.Title)
		}
	}
	w, err := result.Create(filepath.Join(dir, "cells", c.server+"-"+c.settings+"-"+c.fault+c.suffix))
	if err != nil {
		return err
	}
	return errors.Join(w.WriteManifest(result.Manifest{
		Started: time.Date(2026, 5, 4, 3, 2, 1, 0, time.UTC), Version: "v1.2.3",
		Service: []result.Server{{Node: 1, Program: title + " 3.2.1 (copy 4)"}},
		Environment: result.Environment{
			OS: "linux", Kernel: "6.1", CPUs: 2, CPUModel: "Example", MemoryBytes: 8 << 30, Filesystem: "ext4",
		},
	}), w.WriteScenario([]byte("name: "+c.server+"\n")), w.WriteTrials(trials), w.WriteSummary(s), w.Close())
}

// around are so many waits near a median, in milliseconds.
func around(median float64, n int) (waits []float64) {
	for i := range n {
		waits = append(waits, median*(1+.02*(float64(i)-float64(n-1)/2)))
	}
	return waits
}

// readme is the frame of a published page.
const readme = "# A league\n\n<!-- finding -->\nold\n<!-- /finding -->\n\nMine.\n\n<!-- rows -->\nold\n<!-- /rows -->\n"

// made writes cells, and the page of them.
func made(t *testing.T, cells ...cell) (dir string, l *page.League) {
	t.Helper()
	dir = t.TempDir()
	for _, c := range cells {
		if err := c.write(dir); err != nil {
			t.Fatal(err)
		}
	}
	write(t, readme, dir, "README.md")
	return dir, drawn(t, dir)
}

// drawn makes the page of a folder.
func drawn(t *testing.T, dir string) *page.League {
	t.Helper()
	l, err := page.Read(dir, servers)
	if err != nil {
		t.Fatal(err)
	}
	path, err := l.Write()
	if want := filepath.Join(dir, "index.html"); err != nil || path != want {
		t.Fatalf("got %s and %v, want %s", path, err, want)
	}
	return l
}

func write(t *testing.T, text string, path ...string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(path...), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), "\u00a0", " ")
}

// wantTexts looks for texts in the page and in the README.
func wantTexts(t *testing.T, dir string, all ...string) {
	t.Helper()
	markup, markdown := html.UnescapeString(read(t, dir, "index.html")), read(t, dir, "README.md")
	for _, want := range all {
		if !strings.Contains(markup, want) {
			t.Errorf("the page has no %q", want)
		}
		if !strings.Contains(markdown, want) {
			t.Errorf("the README has no %q", want)
		}
	}
}
