package loadcommand

import (
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/internal/invariant"
)

// choicesAnnotation is the key under which a flag keeps its fixed choices.
const choicesAnnotation = "choices"

// SetChoices declares the values of a flag that is already defined. raftmark completes them, and accepts them in any
// letter case. The command validates the value.
func SetChoices[T ~string](flags *pflag.FlagSet, name string, choices ...T) {
	values := make([]string, len(choices))
	for i, choice := range choices {
		values[i] = string(choice)
	}
	err := flags.SetAnnotation(name, choicesAnnotation, values)
	invariant.Check(err == nil, "declare choices: %v", err)
}

// ChoicesOf returns the values that [SetChoices] declared for a flag, or nil.
func ChoicesOf(f *pflag.Flag) []string { return f.Annotations[choicesAnnotation] }
