package storage_test

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/raftmark/raftmark/storage"
)

// Pebble reports corruption by calling Failure.Found. While Pebble is being opened, that call must return, so that
// Pebble can release its resources. (In contrast, Failure.Background exits the calling goroutine.)
func TestCorruptionReportDuringOpenReturnsToCaller(t *testing.T) {
	f := storage.NewFailure("engine", slog.New(slog.DiscardHandler))
	corruption := errors.New("bad checksum")
	foundReturned := make(chan bool, 1)
	err := f.Open(func() error {
		didReturn := false
		defer func() { foundReturned <- didReturn }()
		f.Found(corruption)
		didReturn = true
		return nil
	})
	if !errors.Is(err, corruption) || !<-foundReturned {
		t.Errorf("Open() = %v, want the corruption error, and Failure.Found to have returned to its caller", err)
	}
}
