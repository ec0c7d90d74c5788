package site

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/page"
)

// sampleDigest returns the digest of a latency result, as version 1 stores it. It is never regenerated.
func sampleDigest(t testing.TB) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "digest-1.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestStoredDigestIsReadWithoutLoss(t *testing.T) {
	data := sampleDigest(t)
	d, rest, err := decodeDigest(data, 1)
	if err != nil {
		t.Fatal(err)
	}
	var p preview
	if err := json.Unmarshal(rest, &p); err != nil {
		t.Fatal(err)
	}

	_, lines, _ := bytes.Cut(data, []byte("\n")) // version 2 differs only in what its result has lost
	if again, err := encodeDigest(&d, &p); err != nil || !bytes.HasSuffix(again, lines) {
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
	_, sample, _ := bytes.Cut(sampleDigest(f), []byte("\n"))
	f.Add(sample)
	f.Add([]byte(`{"result":{"arms":[{"status":"ok","values":[{"value":"NaN"}]}]}}`))
	f.Fuzz(func(t *testing.T, rest []byte) {
		d, _, err := decodeDigest(append(append(digestHeader(rest, digestVersion), '\n'), rest...), digestVersion)
		if err != nil {
			return
		}
		if _, err := encodeDigest(&d, nil); err != nil {
			t.Fatal(err)
		}
		for _, f := range families([]*entry{{digest: d}, {digest: d}}) {
			section, _, _ := f.section(1)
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
