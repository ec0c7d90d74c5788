package textfile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"unicode/utf16"
)

// Read returns the content of a file, to be passed to [Document]. It reads at most one byte more than BytesMax.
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

// Decode returns text as UTF-8 without a byte order mark, and with \n line endings. It also accepts UTF-16, which
// Windows calls "Unicode", with or without a byte order mark.
func Decode(raw []byte) []byte {
	text, marked := bytes.CutPrefix(raw, []byte("\xef\xbb\xbf"))
	if !marked {
		if order := utf16Order(raw); order != nil {
			text = decodeUTF16(raw, order)
		}
	}
	if bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// utf16Order returns the byte order of UTF-16 text, or nil for any other text. Without a byte order mark, it uses the
// first character, which is nonzero ASCII in all supported files.
func utf16Order(raw []byte) binary.ByteOrder {
	if len(raw) < 2 || len(raw)%2 != 0 {
		return nil
	}
	switch a, b := raw[0], raw[1]; {
	case a == 0xff && b == 0xfe, a != 0 && b == 0:
		return binary.LittleEndian
	case a == 0xfe && b == 0xff, a == 0 && b != 0:
		return binary.BigEndian
	}
	return nil
}

func decodeUTF16(raw []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, 0, len(raw)/2)
	for i := 0; i < len(raw); i += 2 {
		units = append(units, order.Uint16(raw[i:]))
	}
	if units[0] == 0xfeff {
		units = units[1:]
	}
	return []byte(string(utf16.Decode(units)))
}
