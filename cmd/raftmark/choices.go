package main

import (
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// choiceList matches a list of values, such as "tcp, tls or quic", at the start of a flag's help text or after a colon.
var choiceList = regexp.MustCompile(`^(?:[^:]*: )?([\w-]+(?:, [\w-]+)*),? or ([\w-]+)(?:$|[:;,])`)

// remark matches a parenthesized remark, which may follow any value in such a list.
var remark = regexp.MustCompile(` \([^)]*\)`)

// choicesOf returns the fixed choices of a flag, or nil. Most flags list them in their help text.
func choicesOf(f *pflag.Flag) []string {
	switch {
	case f.Value.Type() != "string":
		return nil
	case f.Name == "kind":
		return faultkind.Names()
	case f.Name == "error":
		return []string{faultfs.EIO, faultfs.ENOSPC}
	case f.Name == "from":
		return systemfile.Builtin()
	case !strings.Contains(f.Usage, " or "): // every start of the program asks for all flags, and regexps are slow
		return nil
	}

	if words := choiceList.FindStringSubmatch(remark.ReplaceAllString(f.Usage, "")); words != nil {
		return append(strings.Split(words[1], ", "), words[2])
	}
	return nil
}

// acceptSpellings makes the flags of cmd and its subcommands accept their choices in any letter case, and durations as
// the reports print them.
func acceptSpellings(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if names := choicesOf(f); names != nil {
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
