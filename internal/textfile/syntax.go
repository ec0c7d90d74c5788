package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"

	"go.yaml.in/yaml/v4"
)

// parseDocuments returns the top-level value of each document.
func parseDocuments(text []byte) (values []*yaml.Node, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return values, nil
		} else if err != nil {
			return nil, located(err)
		}
		values = append(values, document.Content...)
	}
}

// located reduces an error of the library to its first cause and the line of that.
func located(err error) error {
	first, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return err
	}

	// The library notices an unclosed quote or bracket only in a later line.
	message := first.Message
	if begin := first.ContextMark.Line; begin > 0 && begin != first.Mark.Line {
		message += fmt.Sprintf(" (%s that begins in line %d)", first.ContextMsg, begin)
	}
	return &Error{Line: first.Mark.Line, Err: errors.New(message)}
}

// hints pairs the common mistakes in a line with their fixes.
var hints = []struct {
	mistake *regexp.Regexp
	fix     string
}{
	{regexp.MustCompile(`^ *\t`), "indent with spaces, not tabs"},
	{regexp.MustCompile("^ *```"), "remove the ``` of the Markdown block"},
	{regexp.MustCompile(`^%YAML`), "remove this line"},
	{regexp.MustCompile(`^ *[–—] `), "begin an item with the hyphen -, not with a dash"},
	{regexp.MustCompile(`(^|\s)// `), "a comment begins with #"},
	{regexp.MustCompile(`\\u[dD][89abAB]`), "write the character itself instead of a surrogate pair"},
	{regexp.MustCompile(`"[A-Za-z]:\\`), "put a path with backslashes in single quotes"},
	{regexp.MustCompile(`^ *[\w.]+:[^\s/]`), "put a space after the colon"},
	{regexp.MustCompile(`[\[{].*(\s-|\w:)\s*[,\]}]`), `within brackets or braces, quote "-" and text that ends in ":"`},
}

// withHint adds the usual fix to a syntax error, because the library's message names only the rule of its grammar. The
// library may notice a mistake only in the next line.
func withHint(lines [][]byte, err error) error {
	line := ErrorLine(err)
	for n := min(line, len(lines)); n >= max(1, line-1); n-- {
		for _, hint := range hints {
			if hint.mistake.Match(lines[n-1]) {
				return &Error{Line: n, Err: fmt.Errorf("%w (%s)", err, hint.fix)}
			}
		}
	}

	if line > 1 && line <= len(lines) {
		above := keyWithValue.FindSubmatch(lines[line-2])
		below := keyWithValue.FindSubmatch(lines[line-1])
		if above != nil && below != nil && len(above[1]) < len(below[1]) {
			return &Error{Line: line - 1, Err: fmt.Errorf("%w (indent this key and the next one equally)", err)}
		}
	}
	return err
}

// keyWithValue matches a key with a plain value, below which no other key can be nested. It captures the indentation.
var keyWithValue = regexp.MustCompile(`^( *)[\w.]+: +[^\s#|>&\[{]`)
