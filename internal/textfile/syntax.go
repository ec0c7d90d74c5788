package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"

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

// withHint adds the usual fix to a syntax error, because the library's message names only the rule of its grammar.
func withHint(lines [][]byte, err error) error {
	line := ErrorLine(err)
	if line < 1 || line > len(lines) {
		return err
	}

	switch source := bytes.TrimLeft(lines[line-1], " "); {
	case bytes.HasPrefix(source, []byte("\t")):
		return fmt.Errorf("%w (indent with spaces, not tabs)", err)
	case bytes.HasPrefix(source, []byte("```")):
		return fmt.Errorf("%w (remove the ``` of the Markdown block)", err)
	}
	return err
}
