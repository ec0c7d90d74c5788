package storage

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/descriptors"
)

// field is one named value in a record file, a small text file with a checksum. See the package comment for the format.

type field struct{ name, value string }

// recordFileBytesMax is the maximum size of a file that readRecord accepts.
const recordFileBytesMax = 4 << 10

func checksumLine(body string) string {
	return fmt.Sprintf("crc32c: %08x\n", crc32.Checksum([]byte(body), crc32.MakeTable(crc32.Castagnoli)))
}

// writeRecordFile writes dir/name atomically and durably.
func writeRecordFile(dir, name, header string, fields []field) error {
	return writeRecordOf(dir, name, header, func(*os.File) ([]field, error) { return fields, nil })
}

// writeRecordOf is like writeRecordFile, but computes the fields from the new file, so that they can include its inode.
func writeRecordOf(dir, name, header string, fields func(file *os.File) ([]field, error)) error {
	temporary := filepath.Join(dir, name+".tmp")
	if err := os.Remove(temporary); err != nil && !errors.Is(err, fs.ErrNotExist) { // left by a crash
		return fmt.Errorf("remove %s: %w", temporary, err)
	}

	file, err := descriptors.Await(func() (*os.File, error) {
		return os.OpenFile(temporary, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o644)
	})
	if err != nil {
		return fmt.Errorf("create %s: %w", name, err)
	}

	content, err := fields(file)
	if err == nil {
		_, err = file.WriteString(recordText(header, content))
	}
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("write %s: %w", temporary, err)
	}
	if err := os.Rename(temporary, filepath.Join(dir, name)); err != nil {
		return fmt.Errorf("rename %s: %w", temporary, err)
	}

	return SyncDir(dir)
}

func recordText(header string, fields []field) string {
	var body strings.Builder
	body.WriteString(header + "\n")
	for _, f := range fields {
		body.WriteString(f.name + ": " + f.value + "\n")
	}
	return body.String() + checksumLine(body.String())
}

// format describes one version of a record file: its header line and its ordered fields.
type format struct {
	header string
	fields []string
}

// record is a parsed record file. Fields that its version lacks read as zero.
type record struct {
	values map[string]string
	old    bool  // not the newest version
	err    error // the first parse error
}

// readRecord reads a record in one of the formats, which are listed newest first. It returns fs.ErrNotExist if the file
// is missing.
func readRecord(dir, name string, formats ...format) (*record, error) {
	headers := make([]string, len(formats))
	for i, f := range formats {
		headers[i] = f.header
	}

	version, found, err := readFields(dir, name, recordFileBytesMax, headers...)
	if err != nil {
		return nil, err
	}

	r := &record{values: map[string]string{}, old: version > 0}
	want := formats[version].fields
	if !slices.EqualFunc(found, want, func(f field, name string) bool { return f.name == name }) {
		return nil, fmt.Errorf("%s: found %d fields, want %q: %w", name, len(found), want, ErrCorrupt)
	}

	for _, f := range found {
		r.values[f.name] = f.value
	}
	return r, nil
}

// parsed parses the named field, and stores the first error in r.err.
func parsed[T any](r *record, name string, parse func(text string) (T, error)) (value T) {
	text, ok := r.values[name]
	if !ok || r.err != nil {
		return value
	}
	if value, r.err = parse(text); r.err != nil && !errors.Is(r.err, ErrCorrupt) {
		r.err = fmt.Errorf("%s %.64q: %w", name, text, ErrCorrupt)
	}
	return value
}

func (r *record) positive(name string) uint64 {
	return parsed(r, name, func(text string) (uint64, error) { return parsePositive(name, text) })
}

func (r *record) number(name string, base int) uint64 {
	return parsed(r, name, func(text string) (uint64, error) { return strconv.ParseUint(text, base, 64) })
}

// either parses a field that must equal one of the two given words, and reports whether it equals the first.
func (r *record) either(name, yes, no string) bool {
	return parsed(r, name, func(text string) (bool, error) {
		if text != yes && text != no {
			return false, fmt.Errorf("%s %.64q, want %q or %q: %w", name, text, yes, no, ErrCorrupt)
		}
		return text == yes, nil
	})
}

func parsePositive(what, text string) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n == 0 {
		return 0, fmt.Errorf("%s %.64q, need a positive number: %w", what, text, ErrCorrupt)
	}
	return n, nil
}

// readFields returns the index of the file's header in headers, and all its fields. The file may have at most bytesMax
// bytes. It returns fs.ErrNotExist if the file is missing.
func readFields(dir, name string, bytesMax int64, headers ...string) (version int, fields []field, err error) {
	path := filepath.Join(dir, name)
	info, err := os.Stat(path)
	if err != nil {
		return 0, nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > bytesMax {
		return 0, nil, fmt.Errorf("%s: not a file of at most %d bytes: %w", path, bytesMax, ErrCorrupt)
	}

	raw, err := descriptors.Await(func() ([]byte, error) { return os.ReadFile(path) })
	if err != nil {
		return 0, nil, err
	}
	if version, fields, err = parseRecord(string(raw), headers); err != nil {
		return 0, nil, fmt.Errorf("%s: %w", path, err)
	}
	return version, fields, nil
}

func parseRecord(text string, headers []string) (version int, fields []field, err error) {
	sum := strings.LastIndex(text, "crc32c: ")
	if sum < 0 || text[sum:] != checksumLine(text[:sum]) {
		return 0, nil, fmt.Errorf("bad checksum: %w", ErrCorrupt)
	}

	lines := strings.Split(strings.TrimSuffix(text[:sum], "\n"), "\n")
	version = slices.Index(headers, lines[0])
	if version < 0 {
		if found, known, ok := versionsOf(lines[0], headers[0]); ok {
			return 0, nil, &FormatError{Found: found, Known: known}
		}
		return 0, nil, fmt.Errorf("found %.64q, want %q: %w", lines[0], headers[0], ErrFormat)
	}

	for _, line := range lines[1:] {
		name, value, ok := strings.Cut(line, ": ")
		if !ok {
			return 0, nil, fmt.Errorf("found %.64q, want a field: %w", line, ErrCorrupt)
		}
		fields = append(fields, field{name, value})
	}
	return version, fields, nil
}

// versionsOf returns the version numbers of two headers, if they name the same kind of record.
func versionsOf(header, want string) (found, known int, ok bool) {
	kind, _, _ := strings.Cut(want, " ")
	_, foundErr := fmt.Sscanf(header, kind+" %d", &found)
	_, knownErr := fmt.Sscanf(want, kind+" %d", &known)
	return found, known, foundErr == nil && knownErr == nil
}

// SyncDir makes the entries of dir durable.
func SyncDir(dir string) error {
	d, err := descriptors.Await(func() (*os.File, error) { return os.Open(dir) })
	if err != nil {
		return fmt.Errorf("open directory: %w", err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("sync directory %s: %w", dir, err)
	}
	return nil
}

// MakeDir durably creates dir and any missing parents. Only the owner can access a new dir. An existing one keeps its
// mode.
func MakeDir(dir string) error { return makeDir(filepath.Clean(dir), 0o700) }

func makeDir(dir string, mode fs.FileMode) error {
	info, err := os.Stat(dir)
	if err == nil {
		if !info.IsDir() {
			return fmt.Errorf("%s is a file, need a directory", dir)
		}
		return nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("stat directory: %w", err)
	}

	if parent := filepath.Dir(dir); parent != dir {
		if err := makeDir(parent, 0o755); err != nil {
			return err
		}
	}
	if err := os.Mkdir(dir, mode); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("create directory: %w", err)
	}
	return SyncDir(filepath.Dir(dir))
}
