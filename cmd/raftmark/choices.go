package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/quantity"
)

// acceptSpellings makes the flags of cmd and its subcommands accept their choices in any letter case, and durations as
// the reports print them.
func acceptSpellings(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if names := loadcommand.ChoicesOf(f); names != nil {
			f.Value = choiceValue{f.Value, names}
		} else if _, wrapped := f.Value.(durationValue); f.Value.Type() == "duration" && !wrapped {
			f.Value = durationValue{f.Value}
			if f.DefValue == "0s" {
				f.DefValue = "0" // the help omits this default
			}
		}
	})
	for _, sub := range cmd.Commands() {
		acceptSpellings(sub)
	}
}

// choiceValue stores the canonical spelling of a choice. The command validates the value.
type choiceValue struct {
	pflag.Value
	names []string
}

// Set implements pflag.Value.
func (v choiceValue) Set(text string) error { return v.Value.Set(choice.Match(text, v.names...)) }

// durationValue also accepts the spellings of [quantity.Duration].
type durationValue struct{ pflag.Value }

// Set implements pflag.Value.
func (v durationValue) Set(text string) error {
	if d, ok := quantity.Duration(text); ok {
		text = d.String()
	}
	return v.Value.Set(text)
}
