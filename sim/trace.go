package sim

// tail keeps the last lines of a trace.
type tail struct {
	lines []string
	next  int
}

// tailLines is the number of trace lines shown for a failed run.
const tailLines = 60

func (t *tail) add(line string) {
	if len(t.lines) < tailLines {
		t.lines = append(t.lines, line)
		return
	}
	t.lines[t.next] = line
	t.next = (t.next + 1) % tailLines
}

func (t *tail) all() []string {
	return append(append([]string(nil), t.lines[t.next:]...), t.lines[:t.next]...)
}
