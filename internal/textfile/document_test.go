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
	"time"
	"unicode/utf16"

	"github.com/goccy/go-yaml"
)

// encodeUTF16 encodes text as Windows does: in UTF-16 with CRLF line endings, and optionally with a byte order mark.
func encodeUTF16(text string, order binary.AppendByteOrder, withBOM bool) []byte {
	var raw []byte
	if withBOM {
		text = "\ufeff" + text
	}
	for _, unit := range utf16.Encode([]rune(strings.ReplaceAll(text, "\n", "\r\n"))) {
		raw = order.AppendUint16(raw, unit)
	}
	return raw
}

func TestDocumentNormalizesEncodings(t *testing.T) {
	const want = "name: Größe\ndescription: |\n  one\n\n  two\n"
	for form, raw := range map[string][]byte{
		"plain UTF-8":                     []byte(want),
		"UTF-8 with a byte order mark":    []byte("\ufeff" + want),
		"CRLF line endings":               []byte(strings.ReplaceAll(want, "\n", "\r\n")),
		"CR line endings":                 []byte(strings.ReplaceAll(want, "\n", "\r")),
		"UTF-16LE with a byte order mark": encodeUTF16(want, binary.LittleEndian, true),
		"UTF-16LE":                        encodeUTF16(want, binary.LittleEndian, false),
		"UTF-16BE with a byte order mark": encodeUTF16(want, binary.BigEndian, true),
		"UTF-16BE":                        encodeUTF16(want, binary.BigEndian, false),
	} {
		if got, err := Document(raw, 1); err != nil || string(got) != want {
			t.Errorf("%s: got %q and error %v, want UTF-8 with LF line endings", form, got, err)
		}
	}
}

func TestNoBreakSpacesAreReplacedOutsideValues(t *testing.T) {
	got, err := Document([]byte("a:\u00a01\nb:\n\u00a0 -\u00a0c:\u00a0\u00a0x\u00a0y\n"), 1)
	if want := "a: 1\nb:\n  - c:  x\u00a0y\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestFileMustContainOneYAMLDocument(t *testing.T) {
	for _, text := range []string{
		"a: 1\n", "---\na: 1\n", "---\na: 1\n...\n", "a: 1\n---\n", "a: 1\n---\n# the end\n", "# a title\n---\na: 1\n",
		"%YAML 1.2\n---\na: 1\n", "# K\xf6ln\na: 1\n", `{"a": 1}`, "a: &one 1\nb: *one\n",
	} {
		got, err := Document([]byte(text), 1)
		var decoded struct{ A int }
		if err == nil {
			err = yaml.Unmarshal(got, &decoded)
		}
		if err != nil || decoded.A != 1 {
			t.Errorf("%q: decoded %+v with error %v, want A=1", text, decoded, err)
		}
	}

	for text, line := range map[string]int{
		"a: 1\n---\na: 2\n":             3,
		"a: 1\n...\na: 2\n":             3,
		"---\n---\na: 1\n":              3,
		"---\n# nothing\n---\n\na: 1\n": 5,
	} {
		_, err := Document([]byte(text), 1)
		if fileErr := (*Error)(nil); !errors.As(err, &fileErr) || !errors.Is(err, errDocuments) || fileErr.Line != line {
			t.Errorf("%q: got %#v, want an error about a second document in line %d", text, err, line)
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

func TestFilesExceedingLimitsAreRejectedEarly(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want error
		line int
	}{
		"nested aliases":  {aliasBomb(), errMultiplied, 0},
		"recursive alias": {"a: &a [*a]\n", errMultiplied, 0},
		"repeated merge keys": {
			"a: &a {b: [" + strings.Repeat("1,", 200) + "]}\nc:\n" + strings.Repeat("- <<: *a\n", 60), errMultiplied, 0,
		},
		"200 kB of opening brackets": {strings.Repeat("[", 200_000), errTooLong, 0},
		"100 kB of opening brackets": {"a: 1\nb: " + strings.Repeat("[", 100_000), errTooNested, 2},
		"nested lists":               {strings.Repeat("- ", 60_000), errTooNested, 1},
		"nested maps":                {strings.Repeat("{a: ", 30_000), errTooNested, 1},
		"nested anchors":             {"a: " + strings.Repeat("&a ", 40_000), errTooNested, 1},
		"many values":                {"a: [" + strings.Repeat("1,", 15_000) + "]", errTooMany, 0},
		"very many values":           {strings.Repeat("- 1\n", 30_000), errTooMany, 0},
		"Latin-1 text":               {"a: 1\nb: K\xf6ln\n", errNotUnicode, 2},
		"NUL byte":                   {"a: 1\x00\n", errNotUnicode, 1},
	} {
		t.Run(name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			_, err := Document([]byte(c.text), 1)
			runtime.ReadMemStats(&after)
			var fileErr *Error
			if !errors.As(err, &fileErr) || !errors.Is(err, c.want) || fileErr.Line != c.line {
				t.Errorf("got %#v, want %v in line %d", err, c.want, c.line)
			}
			if allocatedMiB := (after.TotalAlloc - before.TotalAlloc) >> 20; allocatedMiB > 100 {
				t.Errorf("allocated %d MiB, want at most 100", allocatedMiB)
			}
		})
	}

	text := "a: " + strings.Repeat("[", NestingMax-1) + strings.Repeat("]", NestingMax-1)
	if _, err := Document([]byte(text), 1); err != nil {
		t.Errorf("nesting depth of exactly NestingMax: got %v, want no error", err)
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

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Read(name)
	runtime.ReadMemStats(&after)
	if !errors.Is(err, errTooLong) || !strings.Contains(err.Error(), "128 KiB") {
		t.Errorf("got %v, want %v", err, errTooLong)
	}
	if allocatedMiB := (after.TotalAlloc - before.TotalAlloc) >> 20; allocatedMiB > 2 {
		t.Errorf("allocated %d MiB, want at most 2", allocatedMiB)
	}
}

// FuzzDocument checks that decoding any accepted document takes bounded time and memory.
func FuzzDocument(f *testing.F) {
	for _, text := range []string{
		"a: 1\n", aliasBomb(), "a: &a {b: *a}\n", "[[[{a: ", "? - !!x &y z\n", "---\n...\n%Y\n",
	} {
		f.Add([]byte(text))
	}

	f.Add(encodeUTF16("a: [1, 2]\n", binary.LittleEndian, true))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		start := time.Now()
		watchdog := time.AfterFunc(10*time.Second, func() { panic(fmt.Sprintf("timed out on %q", raw)) })
		defer watchdog.Stop()
		text, err := Document(raw, 1)
		if err == nil {
			var decoded any
			_ = yaml.Unmarshal(text, &decoded) // the text may be invalid YAML
		}
		runtime.ReadMemStats(&after)
		if allocatedMiB := (after.TotalAlloc - before.TotalAlloc) >> 20; allocatedMiB > 100 {
			t.Errorf("%d bytes of input allocated %d MiB in %v", len(raw), allocatedMiB, time.Since(start))
		}
	})
}

func TestDocumentationListsSizeLimits(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/file-syntax.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		fmt.Sprintf("| %d KiB | %d levels | %d values", BytesMax>>10, NestingMax, ValuesMax),
		fmt.Sprintf("| %d KiB per row", RecordBytesMax>>10),
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("docs/reference/file-syntax.md does not have %q", want)
		}
	}
}
