package wholetest

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// flipStride and zeroStride are the distances in bytes between bit flips and between zeroed blocks. truncationCount is
// the number of different lengths to which each file is truncated.
const (
	flipStride      = 64
	zeroStride      = 4 << 10
	truncationCount = 16
)

// corruption is one corruption of the victim's data directory.
type corruption struct {
	kind        string // kind of file; see kindOf
	method      string // flip, zero, truncate, delete or swap
	description string
	apply       func(files)
}

// kindOf classifies a file for the results table.
func kindOf(name string) string {
	name = strings.TrimPrefix(name, dataDir(victim)+"/")
	dir, base := path.Split(name)
	for _, k := range []struct{ pattern, name string }{
		{`^\d+\.log$`, "write-ahead log"}, {`^\d+\.sst$`, "table"}, {`^MANIFEST-`, "MANIFEST"}, {`^OPTIONS-`, "OPTIONS"},
		{`^marker\.`, "marker"}, {`^\d+\.segment$`, "segment"}, {`^\d+\.blob$`, "blob file"},
	} {
		if regexp.MustCompile(k.pattern).MatchString(base) {
			return dir + k.name
		}
	}
	return dir + base
}

// corruptions returns all corruptions of the victim's files, in order of file name. These include swapping two files of
// one kind, and replacing a file with that of another node.
func corruptions(allFiles files) []corruption {
	var list []corruption
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(allFiles)), func(name string) bool {
		return !strings.HasPrefix(name, dataDir(victim)+"/") || strings.HasSuffix(name, "/")
	})

	for i, name := range names {
		list = append(list, corruptionsOf(name, allFiles[name])...)
		for _, otherName := range names[i+1:] {
			if kindOf(otherName) == kindOf(name) && !bytes.Equal(allFiles[name], allFiles[otherName]) {
				list = append(list, corruption{kindOf(name), "swap", name + " and " + otherName, func(f files) {
					f[name], f[otherName] = f[otherName], f[name]
				}})
			}
		}

		for _, id := range []string{"1", "3"} {
			otherName := strings.Replace(name, dataDir(victim), "/node"+id, 1)
			// Do not substitute another node's write-ahead log or segment. If that node has written more entries, the victim
			// cannot detect the substitution.
			isLogFile := kindOf(name) == "log/write-ahead log" || kindOf(name) == "log/segment"
			if data, ok := allFiles[otherName]; ok && !bytes.Equal(data, allFiles[name]) && !isLogFile {
				// The other node keeps its file, because only the victim is corrupted.
				list = append(list, corruption{kindOf(name), "swap", name + " replaced by " + otherName,
					func(f files) { f[name] = f[otherName] }})
			}
		}
	}
	return list
}

// corruptionsOf returns the corruptions of a single file: bit flips, zeroed blocks, truncations and deletion.
func corruptionsOf(name string, data []byte) []corruption {
	var list []corruption
	add := func(method, description string, apply func(data []byte) []byte) {
		list = append(list, corruption{kindOf(name), method, description + " of " + name, func(f files) {
			f[name] = apply(bytes.Clone(f[name]))
		}})
	}

	for offset := 0; offset < len(data); offset += flipStride {
		bit := byte(1) << (offset / flipStride % 8)
		add("flip", fmt.Sprintf("bit %#02x of byte %d", bit, offset), func(d []byte) []byte { d[offset] ^= bit; return d })
	}

	for offset := 0; offset < len(data); offset += zeroStride {
		end := min(offset+zeroStride, len(data))
		if bytes.Count(data[offset:end], []byte{0}) < end-offset {
			add("zero", fmt.Sprintf("bytes %d to %d", offset, end), func(d []byte) []byte { clear(d[offset:end]); return d })
		}
	}

	previousSize := -1
	for i := range truncationCount {
		if size := len(data) * i / truncationCount; size > previousSize && size < len(data) {
			previousSize = size
			add("truncate", fmt.Sprintf("the bytes from offset %d", size), func(d []byte) []byte { return d[:size] })
		}
	}

	list = append(list, corruption{kindOf(name), "delete", name, func(f files) { delete(f, name) }})
	return list
}
