//go:build !linux

package sleep

import (
	"errors"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// Margin is the final part of a wait, during which a caller must use [For] instead of a runtime timer.
const Margin = 200 * time.Microsecond

// For sleeps for d.
func For(d time.Duration) { time.Sleep(d) }

// NewPacer returns a function that sleeps until the given reading of clk, and a release function that does nothing.
func NewPacer(clk clock.Clock) (until func(time.Duration), release func()) {
	return func(at time.Duration) { time.Sleep(at - clk.Now()) }, func() {}
}

// Slack is supported on Linux only.
func Slack() (time.Duration, error) { return 0, errors.ErrUnsupported }

// SetSlack is supported on Linux only.
func SetSlack(time.Duration) error { return errors.ErrUnsupported }
