package textfile

import (
	"strings"
	"testing"
)

func TestCSVRowLengthIsLimited(t *testing.T) {
	long := strings.Repeat("x", RecordBytesMax-1)
	for name, c := range map[string]struct {
		text string
		ok   bool
	}{
		"short rows":         {strings.Repeat("1,\"a\nb\",3\n", RecordBytesMax), true},
		"maximum length":     {long + "\n" + long + "\n", true},
		"one byte too long":  {"1\nx" + long + "\n", false},
		"unterminated row":   {strings.Repeat("x", 2*RecordBytesMax), false},
		"unterminated quote": {"1,\"" + strings.Repeat("x\n", RecordBytesMax), false},
	} {
		for _, step := range []int{7, 4096, len(c.text)} {
			var r Records
			var err error
			for at := 0; at < len(c.text) && err == nil; at += step {
				err = r.Check([]byte(c.text[at:min(at+step, len(c.text))]))
			}
			if (err == nil) != c.ok {
				t.Errorf("%s, checked %d bytes at a time: got error %v, want an error only for a row above RecordBytesMax", name,
					step, err)
			}
		}
	}
}
