package loadcommand

import (
	"fmt"
	"io"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/loadgen"
)

// diskNeed is the expected size of a file that records the load, and the effect of too little space for it.
type diskNeed struct {
	what, dir string
	bytes     float64
	effect    string
}

// warnIfDiskFull prints a warning for each file that exceeds the space that the earlier ones leave on its disk. The
// size of a closed loop or an endless one is unknown.
func warnIfDiskFull(notes io.Writer, o loadgen.Options, needs []diskNeed) {
	if o.Closed || o.Duration == 0 {
		return
	}

	taken := map[unix.Fsid]float64{}
	for _, n := range needs {
		var disk unix.Statfs_t
		if n.bytes <= 0 || unix.Statfs(n.dir, &disk) != nil {
			continue
		}
		if free := max(0, float64(disk.Bavail)*float64(disk.Bsize)-taken[disk.Fsid]); n.bytes > free {
			fmt.Fprintf(notes, "warning: %s takes about %.1f MB, but %s has only %.1f MB free: %s\n",
				n.what, n.bytes/1e6, n.dir, free/1e6, n.effect)
		}
		taken[disk.Fsid] += n.bytes
	}
}
