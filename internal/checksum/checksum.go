package checksum

import (
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// File returns the SHA-256 of a file, in hexadecimal.
func File(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return "", err
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// List maps file names to their checksums.
type List map[string]string

// Write writes the list, sorted by name.
func (l List) Write(w io.Writer) error {
	for _, name := range slices.Sorted(maps.Keys(l)) {
		if _, err := fmt.Fprintf(w, "%s  %s\n", l[name], name); err != nil {
			return err
		}
	}
	return nil
}

// Read parses the checksum list at path. It rejects file names for which the callback valid returns false. If a line is
// invalid, Read returns its line number with the error.
func Read(path string, valid func(name string) bool) (l List, line int, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = file.Close() }()

	l, scanner := List{}, bufio.NewScanner(file)
	for line = 1; scanner.Scan(); line++ {
		sum, name, ok := strings.Cut(scanner.Text(), "  ")
		if !ok || len(sum) != 2*sha256.Size || !valid(name) {
			return nil, line, fmt.Errorf("%.80q is not a checksum, two spaces and a file name", scanner.Text())
		}
		if earlier, ok := l[name]; ok && earlier != sum {
			return nil, line, fmt.Errorf("%.80q is listed twice, with different checksums", name)
		}
		l[name] = sum
	}

	return l, 0, scanner.Err()
}
