package calibrate

import (
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
)

// KnownStorage returns what the operating system reports about the storage of dir, or of its nearest parent that
// exists. It writes nothing, so the verdict is empty unless the storage is known to be volatile.
func KnownStorage(dir string) result.Storage {
	for dir != filepath.Dir(dir) {
		if _, err := os.Stat(dir); err == nil {
			break
		}
		dir = filepath.Dir(dir)
	}

	where := hostinfo.PlaceOf(dir)
	known := result.Storage{Filesystem: where.Filesystem, Device: where.Device, WriteCache: where.WriteCache}
	if where.Unstable != "" {
		known.Verdict = judge(where, nil)
	}
	return known
}
