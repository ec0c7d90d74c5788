package textfile

import (
	"strings"
	"testing"
)

func TestCSVRowLengthIsLimited(t *testing.T) {
	longestRow := strings.Repeat("x", RecordBytesMax-1)
	for name, c := range map[string]struct {
		text   string
		wantOK bool
	}{
		"short rows":         {strings.Repeat("1,\"a\nb\",3\n", RecordBytesMax), true},
		"maximum length":     {longestRow + "\n" + longestRow + "\n", true},
		"one byte too long":  {"1\nx" + longestRow + "\n", false},
		"unterminated row":   {strings.Repeat("x", 2*RecordBytesMax), false},
		"unterminated quote": {"1,\"" + strings.Repeat("x\n", RecordBytesMax), false},
	} {
		for _, chunkBytes := range []int{7, 4096, len(c.text)} {
			var r Records
			var err error
			for offset := 0; offset < len(c.text) && err == nil; offset += chunkBytes {
				err = r.Check([]byte(c.text[offset:min(offset+chunkBytes, len(c.text))]))
			}
			if (err == nil) != c.wantOK {
				t.Errorf("%s, checked %d bytes at a time: got error %v, want an error only for a row above RecordBytesMax", name,
					chunkBytes, err)
			}
		}
	}
}
