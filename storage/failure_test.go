package storage_test

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/raftmark/raftmark/storage"
)

// Found must return if Pebble reports corruption while it opens, so that it can release its resources. Background would
// exit the goroutine instead.
func TestFailureFoundReturnsDuringOpen(t *testing.T) {
	f := storage.NewFailure("engine", slog.New(slog.DiscardHandler))
	corruption := errors.New("bad checksum")
	returned := make(chan bool, 1)
	err := f.Open(func() error {
		returns := false
		defer func() { returned <- returns }()
		f.Found(corruption)
		returns = true
		return nil
	})
	if !errors.Is(err, corruption) || !<-returned {
		t.Errorf("got %v, want the corruption error, and Found to return", err)
	}
}
