package statusline

import (
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/term"
)

// widthDefault is the assumed width of a terminal that does not report its size.
const widthDefault = 80

// If the output is not a terminal, the interval between lines is at least the elapsed time divided by intervalDivisor.
// That limits a one-day run to about 500 lines.
const intervalDivisor = 60

// Line displays the status of one run. It is not safe for concurrent use.
type Line struct {
	out     io.Writer
	rewrite bool
	width   func() int
	now     func() time.Time
	started time.Time
	last    time.Time
	shown   bool // a status line is on the screen
}

// New returns the status line of a run that starts now. The line is rewritten in place if out is a terminal that
// supports it, and plain is false.
func New(out io.Writer, plain bool) *Line {
	l := &Line{out: out, width: func() int { return widthDefault }, now: time.Now, started: time.Now()}
	file, ok := out.(*os.File)
	if !ok || plain || !IsTerminal(file) {
		return l
	}

	switch os.Getenv("TERM") {
	case "", "dumb": // no cursor control
		return l
	}

	l.rewrite = true
	l.width = func() int {
		if columns, _, err := term.GetSize(int(file.Fd())); err == nil && columns > 1 {
			return columns
		}
		return widthDefault
	}
	return l
}

// IsTerminal reports whether a reader or a writer is a terminal.
func IsTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// Rewrites reports whether Show overwrites the previous status.
func (l *Line) Rewrites() bool { return l.rewrite }

// Show displays the current status. It ignores write errors.
func (l *Line) Show(text string) {
	if l.rewrite {
		fmt.Fprintf(l.out, "\r\x1b[K%s", fit(text, l.width()-1)) // leave the last column empty to avoid wrapping
		l.shown = true
		return
	}
	now := l.now()
	if !l.last.IsZero() && now.Sub(l.last) < now.Sub(l.started)/intervalDivisor {
		return
	}
	l.last = now
	fmt.Fprintln(l.out, text)
}

// fit truncates text to the given number of columns. Fields are separated by two spaces, and fit drops whole fields, so
// that no number loses digits. If that would leave much of the line empty, it cuts within a field and adds an ellipsis.
func fit(text string, columns int) string {
	const emptyMax = 20
	runes := []rune(text)
	if len(runes) <= columns {
		return text
	}
	for end := min(columns, len(runes)-2); end > max(0, columns-emptyMax); end-- {
		if runes[end] == ' ' && runes[end+1] == ' ' {
			return string(runes[:end])
		}
	}
	return string(runes[:columns-1]) + "…"
}

// Note prints a line that is not overwritten.
func (l *Line) Note(text string) {
	l.Clear()
	fmt.Fprintln(l.out, text)
}

// Clear erases the status line from the terminal.
func (l *Line) Clear() {
	if l.shown {
		fmt.Fprint(l.out, "\r\x1b[K")
		l.shown = false
	}
}
