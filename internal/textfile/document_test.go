package textfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unicode/utf16"
)

// encodeUTF16 encodes text as Windows does: in UTF-16 with CRLF line endings and a byte order mark.
func encodeUTF16(text string, order binary.AppendByteOrder) []byte {
	var raw []byte
	text = "\ufeff" + text
	for _, unit := range utf16.Encode([]rune(strings.ReplaceAll(text, "\n", "\r\n"))) {
		raw = order.AppendUint16(raw, unit)
	}
	return raw
}

func TestParseNormalizesEncodings(t *testing.T) {
	const want = "name: Größe\ndescription: |\n  one\n\n  two\n"
	for form, raw := range map[string][]byte{
		"plain UTF-8":                  []byte(want),
		"UTF-8 with a byte order mark": []byte("\ufeff" + want),
		"CRLF line endings":            []byte(strings.ReplaceAll(want, "\n", "\r\n")),
		"CR line endings":              []byte(strings.ReplaceAll(want, "\n", "\r")),
		"UTF-16LE":                     encodeUTF16(want, binary.LittleEndian),
		"UTF-16BE":                     encodeUTF16(want, binary.BigEndian),
	} {
		if got, err := Parse(raw); err != nil || string(got.Text) != want {
			t.Errorf("%s: got %+v and error %v, want UTF-8 with LF line endings", form, got, err)
		}
	}
}

func TestFileMayHaveDocumentMarkers(t *testing.T) {
	for _, text := range []string{
		"a: 1\n", "---\na: 1\n", "---\na: 1\n...\n", "a: 1\n---\n", "a: 1\n---\n# the end\n", "# a title\n---\na: 1\n",
		"{\n\t\"a\": 1\n}", "a: &one 1\nb: *one\n",
	} {
		var decoded map[string]int
		if err := Unmarshal([]byte(text), &decoded); err != nil || decoded["a"] != 1 {
			t.Errorf("%q: decoded %+v with error %v, want a=1", text, decoded, err)
		}
	}
}

func TestRefusalsNameLineAndCause(t *testing.T) {
	for _, c := range []struct {
		text string
		line int
		want error // nil for an error of the library
	}{
		{"", 0, ErrEmpty},
		{"---\n# nothing\n", 0, ErrEmpty},
		{"runs: 1\n---\nruns: 2\n", 3, errDocuments},
		{"---\n# nothing\n---\n\nruns: 1\n", 5, errDocuments},
		{"runs: 1\n# K\xf6ln\n", 2, errNotUnicode},
		{string(encodeUTF16("runs: 1\n", binary.LittleEndian)[2:]), 1, errNotUnicode},
		{"runs:\u00a01\nseed: 2\n", 1, errNoBreak},
		{"runs: 1\npoints:\n-\u00a01\n", 3, errNoBreak},
		{"names:\n  \u00a0a: b\n", 2, errNoBreak},
		{"runs: 1\nnames: {{a}}\n", 2, errComplexKey},
		{strings.Repeat("#", BytesMax+1), 0, errTooLong},

		{"runs: 1\n...\nruns: 2\n", 3, nil},
		{"runs: 1\nclosed:\n    keys: 1\n\n  other: 2\nseed: 1\n", 5, nil},
		{"runs: 1\npoints: [1, 2\nseed: 1\n", 3, nil},
		{"closed:\n\tkeys: 1\n", 2, nil},
		{"runs: 1\nseed: *unknown\nkeys: 1\n", 2, nil},
	} {
		_, err := Load([]byte(c.text), 1, &settings{})
		if err == nil || (c.want != nil && !errors.Is(err, c.want)) || ErrorLine(err) != c.line {
			t.Errorf("%.80q: got %v in line %d, want %v in line %d", c.text, err, ErrorLine(err), c.want, c.line)
		}
	}
}

func TestSpanCoversTheSourceOfAScalar(t *testing.T) {
	for _, c := range []struct{ before, source, after string }{
		{"é: 1\na: ", "b c", " # b c\n"},
		{"{é: 1, a: &x !!str ", `"b\" c"`, "}"},
		{"a: &x # b\n  ", "'b''\n  c'", "\n"},
		{"a: >- # b\n  ", "b # c\n\n  d", "\n# d\n"},
	} {
		doc, err := Parse([]byte(c.before + c.source + c.after))
		if err != nil {
			t.Fatal(err)
		}
		if start, end := doc.Span(Find(doc.Root, "a")); start != len(c.before) || end != start+len(c.source) {
			t.Errorf("%q: got %q at %d, want %q", doc.Text, doc.Text[start:end], start, c.source)
		}
	}
}

// aliasBomb returns a YAML bomb: at most 315 bytes whose nested aliases expand exponentially.
func aliasBomb() string {
	text := "a: &a [x,x,x,x,x,x,x,x,x]\n"
	for name := 'b'; len(text)+len("b: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a]\n") <= 315; name++ {
		text += string(name) + ": &" + string(name) + " [" + strings.Repeat("*"+string(name-1)+",", 9) + "]\n"
	}
	return text
}

// allocatedMiB returns the memory that f allocates.
func allocatedMiB(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return (after.TotalAlloc - before.TotalAlloc) >> 20
}

func TestExpensiveFilesAreRejectedEarly(t *testing.T) {
	for name, text := range map[string]string{
		"nested aliases":  aliasBomb(),
		"recursive alias": "a: &a [*a]\n",
		"recursive merge": "a: &a {<<: *a}\n",
		"nested brackets": "a: 1\nb: " + strings.Repeat("[", 100_000),
		"nested lists":    strings.Repeat("- ", 60_000),
		"duplicate keys":  "{" + strings.Repeat("a,", 60_000) + "}",
	} {
		var err error
		if n := allocatedMiB(func() { _, err = Parse([]byte(text)) }); err == nil || n > 200 {
			t.Errorf("%s: allocated %d MiB and returned %v, want an error and at most 200 MiB", name, n, err)
		}
	}
}

// Read stops after BytesMax, instead of reading all 120 MB.
func TestReadRejectsOversizedFileEarly(t *testing.T) {
	name := filepath.Join(t.TempDir(), "long.yaml")
	if err := os.WriteFile(name, []byte("description: long\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if text, err := Read(name); err != nil || string(text) != "description: long\n" {
		t.Errorf("short file: got %q and error %v, want its content", text, err)
	}
	if err := os.Truncate(name, 120_000_000); err != nil {
		t.Fatal(err)
	}

	var err error
	if n := allocatedMiB(func() { _, err = Read(name) }); n > 2 {
		t.Errorf("allocated %d MiB, want at most 2", n)
	}
	if !errors.Is(err, errTooLong) || !strings.Contains(err.Error(), "128 KiB") {
		t.Errorf("got %v, want %v", err, errTooLong)
	}
}

// FuzzParse checks that parsing takes bounded memory, and that every scalar has a span within the text.
func FuzzParse(f *testing.F) {
	for _, text := range []string{
		"a: 1\n", aliasBomb(), "a: &a {b: *a}\n", "[[[{a: ", "? - !!x &y z\n", "---\n...\n%Y\n", "a: |\n b\nc:",
	} {
		f.Add([]byte(text))
	}

	f.Add(encodeUTF16("a: [1, 2]\n", binary.LittleEndian))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var doc *Document
		if n := allocatedMiB(func() { doc, _ = Parse(raw) }); n > 200 {
			t.Errorf("%d bytes of input allocated %d MiB", len(raw), n)
		}
		if doc == nil {
			return
		}
		for _, node := range doc.Root.Content {
			if start, end := doc.Span(node); start > end || end > len(doc.Text) {
				t.Errorf("got the span %d to %d in a text of %d bytes", start, end, len(doc.Text))
			}
		}
	})
}

func TestDocumentationListsSizeLimits(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/file-syntax.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		fmt.Sprintf("| %d KiB |", BytesMax>>10),
		fmt.Sprintf("| %d KiB per row", RecordBytesMax>>10),
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("docs/reference/file-syntax.md does not have %q", want)
		}
	}
}

func TestSyntaxErrorsNameTheirFix(t *testing.T) {
	for text, want := range map[string]string{
		"runs: 1\nmachine: \"C:\\Users\\me\"\n":   "single quotes",
		"runs: 1\n– a\nseed: 1\n":                 "hyphen",
		"runs: 1\n// the seed\nseed: 1\n":         "begins with #",
		"runs: 1\nseed:3\nkeys: 2\n":              "space after the colon",
		"# a scenario\n%YAML 1.2\n---\nruns: 1\n": "remove this line",
		"runs: 1\nmachine: \"\\ud83d\\ude00\"\n":  "the character itself",
		"closed:\nkeys: 1\n  other: 2\n":          "equally",
		"runs: 1\nwords: [cat, -]\n":              `quote "-"`,
		"runs: 1\nnames: {a: host:}\n":            `ends in ":"`,
		"runs: 1\nmachine: a\x1b[0m\n":            "U+001B",
		"runs: 1\nmachine: a\u2028b\nseed: 1\n":   "U+2028",
	} {
		_, err := Load([]byte(text), 1, &settings{})
		if err == nil || ErrorLine(err) != 2 || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v in line %d, want %q in line 2", text, err, ErrorLine(err), want)
		}
	}
}
