package live

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestReportCarriesTheFilesOfItsResult(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"other.txt":                   {Data: []byte("other")},
		"result/trials.csv":           {Data: []byte("trials")},
		"result/large.bin":            {Data: make([]byte, embeddedBytesMax+1)},
		"result/report/figures/a.csv": {Data: []byte("chart")},
	})
	if err != nil {
		t.Fatal(err)
	}

	page := filepath.Join(dir, "result", "report", "index.html")
	for href, want := range map[string]string{
		"figures/a.csv":        `download="a.csv" href="data:application/octet-stream;base64,Y2hhcnQ="`,
		"../trials.csv":        `download="trials.csv" href="data:application/octet-stream;base64,dHJpYWxz"`,
		"#method":              `href="#method"`,
		"https://example.com/": `href="https://example.com/"`,
		"../large.bin":         `title="Saved as ` + filepath.Join(dir, "result", "large.bin"),
		"../../other.txt":      `title="Saved as ` + filepath.Join(dir, "other.txt"),
		"index.html#method":    `title="Saved as ` + page,
	} {
		if err := os.WriteFile(page, []byte(`<a href="`+href+`">file</a>`), 0o644); err != nil {
			t.Fatal(err)
		}
		if got, err := standalone(page); err != nil || !strings.Contains(string(got), want) {
			t.Errorf("%s: got %.200s and the error %v, want %s in it", href, got, err, want)
		}
	}
}
