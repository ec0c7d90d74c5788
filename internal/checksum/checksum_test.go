package checksum

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReadReportsTheInvalidLine(t *testing.T) {
	sumA := strings.Repeat("1", 64)
	sumB := strings.Repeat("2", 64)
	want := List{"b/c d": sumB, "a": sumA}
	var validList strings.Builder
	if err := want.Write(&validList); err != nil {
		t.Fatal(err)
	}

	for extraLine, wantLine := range map[string]int{
		"":                0,
		sumA + "  a\r\n":  0,
		sumB + "  a\n":    3,
		sumA + " e\n":     3,
		"12  e\n":         3,
		sumA + "  ../e\n": 3,
	} {
		path := filepath.Join(t.TempDir(), "list")
		if err := os.WriteFile(path, []byte(validList.String()+extraLine), 0o600); err != nil {
			t.Fatal(err)
		}
		got, line, err := Read(path, filepath.IsLocal)
		if line != wantLine || (err != nil) != (line > 0) || (err == nil && !maps.Equal(got, want)) {
			t.Errorf("after appending %q: got list %v, invalid line %d and error %v, want invalid line %d (0 for no error)",
				extraLine, got, line, err, wantLine)
		}
	}
}
