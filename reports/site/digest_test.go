package site

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/page"
)

// sampleDigest returns the digest of a latency result, as a version stores it. It is never regenerated.
func sampleDigest(t testing.TB, version int) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", fmt.Sprintf("digest-%d.jsonl", version)))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestEarlierDigestsOnlyMarkACopy(t *testing.T) {
	first := sampleDigest(t, 1)
	if d, _, err := decodeDigest(first, 1); err != nil || !d.Copy || len(d.Files) == 0 {
		t.Errorf("got the error %v, or no mark and no files", err)
	}

	_, rest, _ := bytes.Cut(first, []byte("\n"))
	for version := 1; version < digestVersion; version++ {
		site := t.TempDir()
		data := slices.Concat(digestHeader(rest, version), []byte("\n"), rest)
		if err := os.WriteFile(filepath.Join(site, digestFile), data, 0o644); err != nil {
			t.Fatal(err)
		}
		if !loadEntry(&stage{site: site}, ".", digestFile).stale {
			t.Errorf("a result with a digest of version %d is not rendered again", version)
		}
	}
}

func TestStoredDigestIsReadWithoutLoss(t *testing.T) {
	data := sampleDigest(t, digestVersion)
	d, rest, err := decodeDigest(data, digestVersion)
	if err != nil {
		t.Fatal(err)
	}
	var p preview
	if err := json.Unmarshal(rest, &p); err != nil {
		t.Fatal(err)
	}

	if again, err := encodeDigest(&d, &p); err != nil || !bytes.Equal(again, data) {
		t.Errorf("got error %v or other bytes from encoding the sample again: raise digestVersion", err)
	}
	if d.Result.Scenario != "latency" || d.Result.Arms[0].Measured[0].Value <= 0 || p.Card.Chart == nil {
		t.Errorf("got %+v, want the values and the chart of a latency result", d.Result)
	}
}

func TestDigestIsRefusedIfCorruptOrIfItLeavesItsDirectory(t *testing.T) {
	corrupt, _ := encodeDigest(&digest{Title: "a"}, nil)
	outside, _ := encodeDigest(&digest{Files: []file{{Name: "../x"}}}, nil)
	for _, data := range [][]byte{bytes.Replace(corrupt, []byte(`"a"`), []byte(`"b"`), 1), outside} {
		if _, _, err := decodeDigest(data, digestVersion); err == nil {
			t.Errorf("accepted %.200s", data)
		}
	}
}

// FuzzDigest gives its input a valid header, and builds a trend from each digest that is accepted.
func FuzzDigest(f *testing.F) {
	_, sample, _ := bytes.Cut(sampleDigest(f, digestVersion), []byte("\n"))
	f.Add(sample)
	f.Add([]byte(`{"result":{"arms":[{"values":[{"value":"NaN"}]}]}}`))
	f.Fuzz(func(t *testing.T, rest []byte) {
		d, _, err := decodeDigest(append(append(digestHeader(rest, digestVersion), '\n'), rest...), digestVersion)
		if err != nil {
			return
		}
		if _, err := encodeDigest(&d, nil); err != nil {
			t.Fatal(err)
		}
		for _, trend := range trendsOf([]*entry{{digest: d}, {digest: d}}) {
			section, _ := trend.section()
			page.Markdown(page.Document{Sections: []page.Section{section}})
		}
	})
}

func TestSizeWarningNamesTheFlag(t *testing.T) {
	if got := sizeWarning(799e6, 0); got != "" {
		t.Errorf("got %q for 799 MB, want no warning", got)
	}
	for _, keepRaw := range []int{0, 30} {
		if got := sizeWarning(812e6, keepRaw); !strings.Contains(got, "812 MB") || !strings.Contains(got, "--keep-raw") {
			t.Errorf("got %q, want the size and the flag", got)
		}
	}
}
