package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/internal/exit"
)

func TestLeagueExitCodes(t *testing.T) {
	const row = `"server": "nats", "fault": "power-loss", "planned": 1, "waits_ms": [5000], "acked": 100`
	for fields, want := range map[string]exit.Code{
		`"lost": 0`:                               exit.OK,
		`"lost": 0, "void": "busy"`:               exit.Invalid,
		`"lost": 7`:                               exit.Unsafe,
		`"lost": 7, "void": "busy"`:               exit.Unsafe,
		`"lost": 7, "shipped": true, "method": 2`: exit.OK,
		`"lost": 7}, {"method": 2, ` + row:        exit.OK,
	} {
		dir := t.TempDir()
		data := fmt.Sprintf(`{"schema": "raftmark.league/2", "rows": [{%s, %s}]}`, row, fields)
		if err := os.WriteFile(filepath.Join(dir, league.DataFile), []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}

		code, stdout, stderr := peersRun(t.Context(), "league", "--draw", "-o", dir)
		saysUnsafe := strings.Contains(stdout, "UNSAFE: nats")
		showsLoss := strings.Contains(stdout, "lost 7 of 100")
		if code != want || saysUnsafe != (want == exit.Unsafe) || showsLoss != strings.Contains(fields, "7") {
			t.Errorf("%s: got exit code %d, want %d; output:\n%s%s", fields, code, want, stdout, stderr)
		}
	}
}

func TestMeasuringALeagueNamesItsReplacement(t *testing.T) {
	for _, args := range [][]string{{"league"}, {"league", "--quick"}} {
		code, _, stderr := peersRun(t.Context(), args...)
		if code != exit.UsageError || !strings.Contains(stderr, "--system NAME") {
			t.Errorf("%q: got exit code %d and %q, want a usage error that names --system", args, code, stderr)
		}
	}
}
