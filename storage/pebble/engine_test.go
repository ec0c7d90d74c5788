package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
)

// A Pebble upgrade can add a newer format. EngineFormat must change only after a deliberate review.
func TestEngineFormatIsPinned(t *testing.T) {
	const (
		pinnedFormat   = 24 // the format that raftmark writes; raise it together with EngineFormat
		reviewedFormat = 24 // the newest Pebble format that has been reviewed
	)
	if EngineFormat != pinnedFormat {
		t.Errorf("EngineFormat is %d, want %d", EngineFormat, pinnedFormat)
	}
	if pebble.FormatNewest == reviewedFormat {
		return
	}

	t.Errorf(`Pebble now offers format %d, the newest reviewed format is %d, and stores use format %d.
Keeping EngineFormat is safe: just set reviewedFormat to %[1]d. Raise EngineFormat only if you need a feature of the new
format. In that case:
  1. older releases cannot open a directory after its upgrade: list those releases in CHANGELOG.md;
  2. a truncated WAL must still be readable, and corruption inside a WAL must be detected: run make test-storage;
  3. syncs must not become slower: run make bench-storage;
  4. update the format in docs/reference/compatibility.md, and add a data directory written in the old format
     by the latest release to tools/stored.
`, pebble.FormatNewest, reviewedFormat, EngineFormat)
}
