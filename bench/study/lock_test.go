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
	emptyStudy := Options{Dir: filepath.Join(t.TempDir(), "new")}
	firstStudy := emptyStudy
	firstStudy.Plan = portablePlan()
	firstStudy.Plan.Cells = firstStudy.Plan.Cells[:1]
	firstStudy.Plan.Cells[0].Stacks = []string{"quic"}
	var secondStudyErr error
	firstStudy.Begin = func(Cell, int, int) {
		secondStudyErr = Run(ctx, emptyStudy)
		cancel()
	}
	_ = Run(ctx, firstStudy) // canceled before any measurement starts
	if !errors.Is(secondStudyErr, ErrLocked) {
		t.Errorf("second study while the first is running: got %v, want %v", secondStudyErr, ErrLocked)
	}
	if err := Run(t.Context(), emptyStudy); err != nil {
		t.Errorf("second study after the first has stopped: %v", err)
	}
}
