package spacetime

import (
	"strings"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/raft/testdata"
)

// BuiltinNames returns the names of the built-in scripts, sorted.
func BuiltinNames() (names []string) {
	entries, _ := testdata.Scripts.ReadDir(".") // reading the embedded root cannot fail
	for _, e := range entries {
		names = append(names, strings.TrimSuffix(e.Name(), ".txt"))
	}
	return names
}

// Builtin returns the text of a built-in script, or nil if the name is unknown.
func Builtin(name string) []byte {
	name = choice.Match(name, BuiltinNames()...)
	text, _ := testdata.Scripts.ReadFile(name + ".txt") // fails only for a missing file
	return text
}

// Describe returns the first sentence of a built-in script's opening comment.
func Describe(name string) string {
	paragraph, _, _ := strings.Cut(string(Builtin(name)), "\n\n")
	sentence, _, _ := strings.Cut(strings.ReplaceAll(strings.TrimPrefix(paragraph, "# "), "\n# ", " "), ". ")
	return strings.TrimSuffix(sentence, ".")
}
