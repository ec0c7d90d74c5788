package run

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// The synthetic run elects node 3 between two turns, 5.54 s after its start: 1 s until the end of the warm-up, two
// turns of 2.02 s, and 0.5 s. The stitched clock has no such time.
func TestEventBetweenSlicesKeepsItsWallClockTime(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { recordSyntheticRun(t, dir, true) })
	text, err := os.ReadFile(filepath.Join(dir, result.EventsFile))
	if err != nil {
		t.Fatal(err)
	}

	var got time.Duration
	for line := range strings.Lines(string(text)) {
		var e result.Event
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		if e.Kind == result.EventLeader && e.Node == 3 {
			got = time.Duration(e.UnixUs)*time.Microsecond - syntheticBoot - syntheticOrigin
		}
	}
	if got != 5540*ms {
		t.Errorf("got the election %v after the start, want 5.54s", got)
	}
}
