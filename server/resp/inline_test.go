package resp

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// splitInline parses an inline command (a plain line of text) into its arguments.
func splitInline(line []byte) ([]string, error) {
	args, err := (&reader{argsMax: LineBytesMax}).inline(line)
	var texts []string
	for _, arg := range args {
		texts = append(texts, string(arg))
	}
	return texts, err
}

func TestInlineQuotes(t *testing.T) {
	for line, want := range map[string][]string{
		`SET k "a b"`:          {"SET", "k", "a b"},
		`'a b' "" ''`:          {"a b", "", ""},
		`"\n\r\t\b\a\\\"\q\'"`: {"\n\r\t\b\a\\\"q'"},
		`"\x41\xfF\x4\xzz\x"`:  {"A\xffx4xzzx"},
		`'\n\x41\'"\\ '`:       {`\n\x41'"\\ `},
		`a\n\ b`:               {`a\n\`, "b"},
		`key"a b" c`:           {"keya b", "c"},
		"a\u00a0b\u0085c\td":   {"a\u00a0b\u0085c", "d"},
		"\va\vb \"c\"\fd":      {"a\vb", "c", "d"},
	} {
		if got, err := splitInline([]byte(line)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, %v, want %q", line, got, err, want)
		}
	}

	for _, line := range []string{`"a`, `'a`, `it's`, `"a"b`, `'a'b`, `"a""b"`, `"a\"`, `"a\`, `'a\'`, `"`} {
		if got, err := splitInline([]byte(line)); !errors.As(err, new(protocolError)) {
			t.Errorf("%s: got %q, %v, want a protocol error", line, got, err)
		}
	}
}

// FuzzInline splits arbitrary lines into arguments. It also checks that arbitrary bytes round-trip through each quoting
// style.
func FuzzInline(f *testing.F) {
	f.Add([]byte(`SET k"a\x41\n" 'b\'' "\x4`))
	f.Add([]byte("\x00\xff\\ '\"\v"))
	f.Fuzz(func(t *testing.T, input []byte) {
		if args, _ := splitInline(input); len(strings.Join(args, "")) > len(input) {
			t.Fatalf("the arguments %q are longer than the input line %q", args, input)
		}
		var hex strings.Builder
		for _, b := range input {
			fmt.Fprintf(&hex, `\x%02x`, b)
		}

		quotedForms := []string{
			`"` + hex.String() + `"`,
			`"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(string(input)) + `"`,
		}
		if !bytes.HasSuffix(input, []byte(`\`)) { // single quotes cannot express a final backslash
			quotedForms = append(quotedForms, `'`+strings.ReplaceAll(string(input), `'`, `\'`)+`'`)
		}

		for _, quoted := range quotedForms {
			got, err := splitInline([]byte("ECHO " + quoted + " end"))
			if want := []string{"ECHO", string(input), "end"}; err != nil || !slices.Equal(got, want) {
				t.Fatalf("%s: got %q, %v, want %q", quoted, got, err, want)
			}
		}
	})
}
