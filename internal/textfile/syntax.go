package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sort"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Within braces and brackets, the library follows YAML 1.1: an unquoted value can neither contain "?" nor begin with
// ":". Stored system files have such values, as in {type: (Put|Txn)?}. So the library parses stand-ins, which Unicode
// reserves for internal use.
const (
	questionStandIn = "\ufdd0"
	colonStandIn    = "\ufdd1"
)

var (
	leadingColon    = regexp.MustCompile(`([\[,:]\s*):(\w)`)
	withoutStandIns = strings.NewReplacer(questionStandIn, "?", colonStandIn, ":")
)

// parseDocuments returns the top-level value of each document.
func parseDocuments(text []byte) (values []*yaml.Node, err error) {
	text = bytes.ReplaceAll(text, []byte("?"), []byte(questionStandIn))
	text = leadingColon.ReplaceAll(text, []byte("${1}"+colonStandIn+"${2}"))

	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return values, nil
		} else if err != nil {
			return nil, err
		}
		removeStandIns(&document)
		values = append(values, document.Content...)
	}
}

func removeStandIns(node *yaml.Node) {
	node.Value = withoutStandIns.Replace(node.Value)
	for _, child := range node.Content {
		removeStandIns(child)
	}
}

// syntaxError locates an error of parseDocuments. Its line is the number of lines that it takes to reproduce the error,
// because the library's message has no line, or that of the enclosing section.
func syntaxError(lines [][]byte, whole error) error {
	line := sort.Search(len(lines), func(n int) bool {
		_, err := parseDocuments(bytes.Join(lines[:n], nil))
		return err != nil && err.Error() == whole.Error()
	})

	err := withoutPrefix(whole)
	switch source := bytes.TrimLeft(lines[line-1], " "); {
	case bytes.HasPrefix(source, []byte("\t")):
		err = fmt.Errorf("%w (indent with spaces, not tabs)", err)
	case bytes.HasPrefix(source, []byte("```")):
		err = fmt.Errorf("%w (remove the ``` of the Markdown block)", err)
	}
	return &Error{Line: line, Err: err}
}

var libraryPrefix = regexp.MustCompile(`^yaml: (unmarshal errors:\s+)?(line \d+: )?`)

// withoutPrefix reduces an error of the library to its first cause.
func withoutPrefix(err error) error {
	cause, _, _ := strings.Cut(libraryPrefix.ReplaceAllString(err.Error(), ""), "\n")
	return errors.New(cause)
}
