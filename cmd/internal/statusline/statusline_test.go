package statusline

import (
	"bytes"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

// On a terminal, a long line is truncated instead of wrapped, so that the next line can overwrite it.
func TestLineFitsTheTerminal(t *testing.T) {
	var out bytes.Buffer
	l := New(&out, false)
	l.rewrite = true
	for _, width := range []int{80, 20} {
		l.width = func() int { return width }
		out.Reset()
		l.Show(strings.Repeat("µ", 200))
		visibleText := strings.TrimPrefix(out.String(), "\r\x1b[K")
		if got := utf8.RuneCountInString(visibleText); got != width-1 || strings.Contains(visibleText, "\n") {
			t.Errorf("terminal with %d columns: got %d characters, want a single line that leaves the last column empty", width,
				got)
		}
	}

	out.Reset()
	l.Note("stays")
	l.Clear()
	if got := out.String(); got != "\r\x1b[Kstays\n" {
		t.Errorf("got output %q, want the status line erased and the note printed", got)
	}
}

// If the output is not a terminal, Show prints plain lines without escape sequences, at growing intervals. One update
// per second for a whole day must produce only a few hundred lines.
func TestPlainLinesBecomeLessFrequent(t *testing.T) {
	var out bytes.Buffer
	l := New(&out, false)
	currentTime := l.started
	l.now = func() time.Time { return currentTime }
	for second := 1; second <= 86_400; second++ {
		currentTime = currentTime.Add(time.Second)
		l.Show("status")
		if lines := strings.Count(out.String(), "\n"); second == 60 && lines != 60 {
			t.Errorf("got %d lines in the first minute, want 60", lines)
		}
	}
	if lines := strings.Count(out.String(), "\n"); lines < 300 || lines > 600 || strings.Contains(out.String(), "\x1b") {
		t.Errorf("got %d lines in a day, want 300 to 600 lines without escape sequences", lines)
	}
}

func TestFitDropsTrailingFieldsBeforeTruncating(t *testing.T) {
	const line = "leader 1  p99 12.5ms  batching=off,pipelining=off,transport=quic"
	for columns, want := range map[int]string{
		1:  "…",
		16: "leader 1",
		20: "leader 1  p99 12.5ms",
		30: "leader 1  p99 12.5ms",
		50: line[:49] + "…",
		64: line,
	} {
		if got := fit(line, columns); got != want {
			t.Errorf("%d columns: got %q, want %q", columns, got, want)
		}
	}
}
