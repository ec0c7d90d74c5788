package child

import (
	"io"
	"os"
	"strings"
)

// Limits of the log excerpt that Tail returns.
const (
	tailLines = 5
	tailBytes = 4 << 10
)

// errorPrefix starts the line in which a raftmark program prints its fatal error.
const errorPrefix = "raftmark: "

// Tail returns the last lines of a log file after the given offset, joined into one line. If the log ends with the
// error message of a raftmark program, it returns only that message.
func Tail(name string, from int64) string {
	file, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()

	if size, err := file.Seek(0, io.SeekEnd); err == nil {
		_, _ = file.Seek(max(from, size-tailBytes), io.SeekStart)
	}

	text, err := io.ReadAll(io.LimitReader(file, tailBytes))
	if err != nil {
		return ""
	}

	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if reason, ok := strings.CutPrefix(lines[len(lines)-1], errorPrefix); ok {
		return reason
	}
	return strings.Join(lines[max(0, len(lines)-tailLines):], " | ")
}
