package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/peers/league/page"
	"github.com/raftmark/raftmark/bench/study"
	"github.com/raftmark/raftmark/internal/exit"
)

func TestLeagueExitCodes(t *testing.T) {
	const loss = "UNSAFE: NATS JetStream, default timeout, when all nodes lose power: lost 7 of 100 acknowledged writes\n"
	for fields, want := range map[string]exit.Code{
		`"lost": 0`: exit.OK, `"lost": 0, "void": "busy"`: exit.Invalid,
		`"lost": 7`: exit.Unsafe, `"lost": 7, "void": "busy"`: exit.Unsafe,
		`"lost": 7, "shipped": true, "method": 2`: exit.OK,
	} {
		dir := t.TempDir()
		data := fmt.Sprintf(`{"schema": "raftmark.league/1", "rows": [{"server": "nats", "fault": "power-loss", "planned": 1,
			"waits_ms": [5000], "acked": 100, %s}]}`, fields)
		if err := os.WriteFile(filepath.Join(dir, page.DataFile), []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
		code, stdout, stderr := peersRun(t.Context(), "league", "--draw", "-o", dir)
		if code != want || strings.Contains(stdout, loss) != (want == exit.Unsafe) ||
			strings.Contains(stdout, "lost 7 of 100") != strings.Contains(fields, "7") {
			t.Errorf("%s: got exit code %d, want %d; output:\n%s%s", fields, code, want, stdout, stderr)
		}
	}
}

func TestSecondLeagueInADirectoryIsRefused(t *testing.T) {
	dir, programs := t.TempDir(), t.TempDir()
	// The league needs an installed server before it looks at the directory. This one is never started.
	if err := os.WriteFile(filepath.Join(programs, "etcd"), nil, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", programs)
	unlock, err := study.Folder{Path: dir}.Lock()
	if err != nil {
		t.Fatal(err)
	}
	defer unlock()
	code, _, stderr := peersRun(t.Context(), "league", "--quick", "--servers", "etcd", "-o", dir)
	if code != exit.UsageError || !strings.Contains(stderr, dir) || strings.Count(stderr, "\n") != 1 {
		t.Errorf("got exit code %d and %q, want %d and one line with the directory", code, stderr, exit.UsageError)
	}
	if written, err := os.ReadDir(dir); err != nil || len(written) > 0 {
		t.Errorf("the refused league wrote %v, %v", written, err)
	}
}
