package statusline

import (
	"fmt"
	"strings"
	"time"
)

// barCells is the width of a bar, in columns.
const barCells = 16

// Bar is a progress bar that follows an estimate of the remaining time. If the estimate rises, the bar slows down
// instead of moving back. The zero value is a bar at its start.
type Bar struct {
	done    float64 // Invariant: 0 <= done <= 1.
	elapsed time.Duration
}

// Advance moves the bar and returns its text. If left is 0, the remaining time is unknown, and the bar stays in place.
func (b *Bar) Advance(elapsed, left time.Duration) string {
	step := max(0, elapsed-b.elapsed)
	b.elapsed += step

	remaining := b.elapsed.Round(time.Second).String() + " so far"
	if left > 0 {
		b.done += (1 - b.done) * step.Seconds() / (step + left).Seconds()
		remaining = max(time.Second, left.Round(time.Second)).String() + " left"
	}

	filled := int(b.done * barCells)
	cells := strings.Repeat("█", filled) + strings.Repeat("░", barCells-filled)
	return fmt.Sprintf("%s %2d%%  %-10s", cells, int(100*b.done), remaining)
}
