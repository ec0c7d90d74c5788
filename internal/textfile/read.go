package textfile

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// BytesMax is the maximum size of a file. The largest file that ships with raftmark has a few KiB.
const BytesMax = 128 << 10

var errTooLong = fmt.Errorf("the file is longer than the maximum of %d KiB", BytesMax>>10)

// Read returns the content of a file. It reads at most one byte more than BytesMax.
func Read(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	raw, err := io.ReadAll(io.LimitReader(file, BytesMax+1))
	if err != nil {
		return nil, err
	}
	if len(raw) > BytesMax {
		return nil, fmt.Errorf("%s: %w", name, errTooLong)
	}
	return raw, nil
}

// Decode returns text without a byte order mark, and with \n line endings. It converts UTF-16 to UTF-8 if the byte
// order mark says so.
func Decode(raw []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), raw) // the decoders replace invalid input
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}
