package textfile

import (
	"bytes"
	"fmt"
)

// RecordBytesMax is the maximum row length in the CSV files that raftmark reads. The rows that raftmark writes have a
// few hundred bytes.
const RecordBytesMax = 64 << 10

// Records limits the row length of a CSV stream. A CSV reader keeps a whole row in memory, and a small compressed file
// can expand to a huge row. The zero value is ready to use.
type Records struct {
	length int  // bytes in the current row
	quoted bool // inside quotes, where a newline does not end the row
}

// Check consumes the next bytes of the stream. It returns an error if a row is longer than RecordBytesMax.
func (r *Records) Check(p []byte) error {
	for len(p) > 0 && r.length <= RecordBytesMax {
		end := bytes.IndexByte(p, '\n') + 1
		part := p[:end]
		if end == 0 {
			part = p
		}
		r.quoted = r.quoted != (bytes.Count(part, []byte{'"'})%2 == 1)
		r.length += len(part)
		if end > 0 && !r.quoted && r.length <= RecordBytesMax {
			r.length = 0
		}
		p = p[len(part):]
	}

	if r.length > RecordBytesMax {
		return fmt.Errorf("a row is longer than the maximum of %d KiB", RecordBytesMax>>10)
	}
	return nil
}
