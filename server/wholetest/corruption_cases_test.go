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

// The distance in bytes between the bit flips and between the zeroed blocks of a file, and the number of lengths to
// which the file is truncated.
const (
	flipEvery   = 64
	zeroEvery   = 4 << 10
	truncations = 16
)

// corruption is one corruption of the victim's data directory.
type corruption struct {
	kind string // kind of file; see kindOf
	what string // flip, zero, truncate, delete or swap
	text string
	do   func(files)
}

// kindOf classifies a file for the results table.
func kindOf(name string) string {
	name = strings.TrimPrefix(name, dataDir(victim)+"/")
	dir, base := path.Split(name)
	for _, k := range []struct{ pattern, name string }{
		{`^\d+\.log$`, "write-ahead log"}, {`^\d+\.sst$`, "table"}, {`^MANIFEST-`, "MANIFEST"}, {`^OPTIONS-`, "OPTIONS"},
		{`^marker\.`, "marker"}, {`^\d+\.segment$`, "segment"},
	} {
		if regexp.MustCompile(k.pattern).MatchString(base) {
			return dir + k.name
		}
	}
	return dir + base
}

// corruptions returns all corruptions of the victim's files, in order of file name. These include swapping two files of
// one kind, and replacing a file with that of another node.
func corruptions(all files) []corruption {
	var list []corruption
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool {
		return !strings.HasPrefix(name, dataDir(victim)+"/") || strings.HasSuffix(name, "/")
	})
	for i, name := range names {
		list = append(list, corruptionsOf(name, all[name])...)
		for _, other := range names[i+1:] {
			if kindOf(other) == kindOf(name) && !bytes.Equal(all[name], all[other]) {
				list = append(list, corruption{kindOf(name), "swap", name + " and " + other, func(f files) {
					f[name], f[other] = f[other], f[name]
				}})
			}
		}
		for _, id := range []string{"1", "3"} {
			other := strings.Replace(name, dataDir(victim), "/node"+id, 1)
			// Do not substitute another node's write-ahead log or segment. If that node has written more entries, the victim
			// cannot detect the substitution.
			isLogFile := kindOf(name) == "log/write-ahead log" || kindOf(name) == "log/segment"
			if data, ok := all[other]; ok && !bytes.Equal(data, all[name]) && !isLogFile {
				// The other node keeps its file, because only the victim is corrupted.
				list = append(list, corruption{kindOf(name), "swap", name + " for " + other, func(f files) { f[name] = f[other] }})
			}
		}
	}
	return list
}

// corruptionsOf returns the corruptions of a single file: bit flips, zeroed blocks, truncations and deletion.
func corruptionsOf(name string, data []byte) []corruption {
	var list []corruption
	add := func(what, text string, do func(data []byte) []byte) {
		list = append(list, corruption{kindOf(name), what, text + " of " + name, func(f files) {
			f[name] = do(bytes.Clone(f[name]))
		}})
	}
	for at := 0; at < len(data); at += flipEvery {
		bit := byte(1) << (at / flipEvery % 8)
		add("flip", fmt.Sprintf("bit %#02x of byte %d", bit, at), func(d []byte) []byte { d[at] ^= bit; return d })
	}
	for at := 0; at < len(data); at += zeroEvery {
		end := min(at+zeroEvery, len(data))
		if bytes.Count(data[at:end], []byte{0}) < end-at {
			add("zero", fmt.Sprintf("bytes %d to %d", at, end), func(d []byte) []byte { clear(d[at:end]); return d })
		}
	}
	last := -1
	for i := range truncations {
		if size := len(data) * i / truncations; size > last && size < len(data) {
			last = size
			add("truncate", fmt.Sprintf("all from byte %d", size), func(d []byte) []byte { return d[:size] })
		}
	}
	list = append(list, corruption{kindOf(name), "delete", name, func(f files) { delete(f, name) }})
	return list
}
