package study

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
)

func TestSecondStudyInADirectoryIsRefused(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	empty := Options{Dir: filepath.Join(t.TempDir(), "new")}
	first := empty
	first.Plan = Quick()
	first.Plan.Cells = first.Plan.Cells[:1]
	first.Plan.Cells[0].Stacks = []string{QUIC}
	var second error
	first.Begin = func(Cell, int, int) {
		second = Run(ctx, empty)
		cancel()
	}
	_ = Run(ctx, first) // canceled before any measurement starts
	if !errors.Is(second, ErrLocked) {
		t.Errorf("second study while the first is running: got %v, want %v", second, ErrLocked)
	}
	if err := Run(t.Context(), empty); err != nil {
		t.Errorf("second study after the first has stopped: %v", err)
	}
}
