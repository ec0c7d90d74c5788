package site

import (
	"encoding/binary"
	"errors"
	"path"
)

// The parts of the protobuf encoding that a profile uses at its top level.
const (
	wireTypeBits, wireVarint, wireBytes = 3, 0, 2
	stringTableField                    = 6
)

var errProfile = errors.New("not a valid profile")

// rewriteProfile replaces the absolute paths in the string table of an uncompressed pprof profile. Its other fields
// refer to them by index.
func rewriteProfile(data []byte, replace func(path string) string) (out []byte, err error) {
	for len(data) > 0 {
		key, keyBytes := binary.Uvarint(data)
		number, numberBytes := binary.Uvarint(data[max(0, keyBytes):])
		if keyBytes <= 0 || numberBytes <= 0 {
			return nil, errProfile
		}
		out = append(out, data[:keyBytes]...)
		data = data[keyBytes+numberBytes:]

		wireType := key & (1<<wireTypeBits - 1)
		if wireType == wireVarint {
			out = binary.AppendUvarint(out, number)
			continue
		}
		if wireType != wireBytes || number > uint64(len(data)) {
			return nil, errProfile
		}

		value := string(data[:number])
		data = data[number:]
		if key>>wireTypeBits == stringTableField && path.IsAbs(value) {
			value = replace(value)
		}
		out = append(binary.AppendUvarint(out, uint64(len(value))), value...)
	}
	return out, nil
}
