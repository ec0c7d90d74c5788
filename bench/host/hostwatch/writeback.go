package hostwatch

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/host/datasync"
)

// writebackMax bounds the wait of WriteBack.
const writebackMax = 15 * time.Second

// WriteBack writes the dirty pages of dir's file system to the disk, before a measurement of the given length. The
// kernel would otherwise write them in one burst during the measurement. After a build, that stalls every fsync for
// hundreds of milliseconds. WriteBack does nothing if the measurement is shorter than writebackMax.
func WriteBack(ctx context.Context, dir string, length time.Duration) {
	writeBack(ctx, length, func() { _ = datasync.FileSystem(dir) }) // best effort
}

func writeBack(ctx context.Context, length time.Duration, sync func()) {
	if length < writebackMax {
		return
	}
	ctx, done := context.WithTimeout(ctx, writebackMax)
	go func() { sync(); done() }()
	<-ctx.Done()
}
