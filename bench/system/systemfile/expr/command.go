package expr

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Word is one argument of a command.
type Word struct {
	Text     string
	inserted bool // Text contains the value of a placeholder
	quoted   bool
}

// IsLiteral reports whether the word contains no value of a placeholder.
func (w Word) IsLiteral() bool { return !w.inserted }

// Words renders the template as arguments. Only the template's own spaces and quotes delimit them.
func (t *Template) Words(s Scope) ([]Word, error) {
	var (
		words = make([]Word, 0, len(t.parts))
		open  bool // the last word may continue
		quote byte
	)

	last := func() *Word {
		if !open {
			words = append(words, Word{})
			open = true
		}
		return &words[len(words)-1]
	}

	err := t.run(s, func(text string, inserted bool) {
		if inserted {
			w := last()
			w.Text += text
			w.inserted = true
			return
		}

		for text != "" {
			stops := " \t\n\"'"
			n := 1
			if quote != 0 {
				stops = string(quote)
			}

			switch at := strings.IndexAny(text, stops); {
			case at != 0:
				n = at
				if at < 0 {
					n = len(text)
				}
				last().Text += text[:n]
			case quote != 0:
				quote = 0
			case quoted(text):
				quote, last().quoted = text[0], true
			default:
				open = false
			}

			text = text[n:]
		}
	})
	if err == nil && quote != 0 {
		err = fmt.Errorf("the command has no closing %c", quote)
	}

	// Drop line-continuation backslashes, which appear in commands copied from shell scripts.
	return slices.DeleteFunc(words, func(w Word) bool { return w == Word{Text: `\`} }), err
}

// Script renders the template as a shell script. It rejects a value that a shell would interpret.
func (t *Template) Script(s Scope) (string, error) {
	var out strings.Builder
	safe := true
	err := t.run(s, func(text string, inserted bool) {
		safe = safe && (!inserted || text == "" || shellSafe.MatchString(text))
		out.WriteString(text)
	})
	if err == nil && !safe {
		err = fmt.Errorf("%w: a value in this script has a character other than letters, digits and _./:=,@%%+-: "+
			"pass it as an argument or in env", ErrShell)
	}
	return out.String(), err
}

// Word renders the template as one argument. ok is false if the template has only blocks, and none produced output.
func (t *Template) Word(s Scope) (w Word, ok bool, err error) {
	ok = len(t.parts) == 0
	w.quoted = true
	err = t.run(s, func(text string, inserted bool) {
		ok = true
		w.Text += text
		w.inserted = w.inserted || inserted
	})
	return w, ok, err
}

// ErrShell is wrapped by the errors of [CheckShell] and [Template.Script].
var ErrShell = errors.New("unsupported use of a shell")

var (
	shell      = regexp.MustCompile(`^((a|ba|da|k|mk|z|c|tc|fi)?sh|su|runuser|flock|script)$`)
	scriptFlag = regexp.MustCompile(`^(-[a-zA-Z]*c[a-zA-Z]*|--command(=.*)?)$`)
	operator   = regexp.MustCompile(`^(\|\|?|&&?|;|<|[12&]?>>?(&[12]|/\S+)?)$`)
	assignment = regexp.MustCompile(`^\w+=`)
	shellSafe  = regexp.MustCompile(`^[\w./:=,@%+-]+$`)
)

// CheckShell rejects two mistakes in a command. One is shell syntax, which has no effect because commands do not run in
// a shell. The other is a placeholder value that a shell would interpret, in an sh -c script or an ssh command.
func CheckShell(words []Word) error {
	if name := assignment.FindString(words[0].Text); name != "" && !words[0].quoted {
		return fmt.Errorf("%w: %q has no effect, because commands do not run in a shell: use the key env", ErrShell, name)
	}

	scriptName := -1 // the word after a script is its $0, not a program
	for i, w := range words {
		if !w.quoted && !w.inserted && operator.MatchString(w.Text) {
			return fmt.Errorf("%w: %q has no effect, because commands do not run in a shell: use sh -c", ErrShell, w.Text)
		}

		program := path.Base(w.Text)
		args := words[i+1:]
		if program == "ssh" {
			at := slices.IndexFunc(args, func(a Word) bool { return a.inserted && !shellSafe.MatchString(a.Text) })
			if at >= 0 {
				return fmt.Errorf("%w: ssh would pass the value in argument %d to a shell unquoted", ErrShell, i+1+at)
			}
		}
		if i == scriptName || !shell.MatchString(program) {
			continue
		}

		script := scriptOf(args)
		if len(script) > 0 {
			scriptName = i + 1 + len(script)
		}
		if at := slices.IndexFunc(script, isScriptFlag); at >= 0 && slices.ContainsFunc(script[at:], isInserted) {
			return fmt.Errorf(`%w: a placeholder is not allowed in the script of %s -c: pass it as an argument, as in `+
				`sh -c 'server "$1"' sh {{dir}}`, ErrShell, program)
		}
	}

	return nil
}

func isScriptFlag(w Word) bool { return scriptFlag.MatchString(w.Text) }
func isInserted(w Word) bool   { return w.inserted }

// scriptOf returns the arguments of a shell up to and including its -c script, or nil if it has none.
func scriptOf(args []Word) []Word {
	at := slices.IndexFunc(args, isScriptFlag)
	if at < 0 || (at > 0 && strings.HasSuffix(args[0].Text, ".sh")) { // this -c is an argument of the script file
		return nil
	}
	for i := at + 1; i < len(args); i++ {
		isOption := strings.HasPrefix(args[i].Text, "-") || strings.HasPrefix(args[i].Text, "+")
		if !isOption && !strings.HasSuffix(strings.ToLower(args[i-1].Text), "o") { // the word after -o names an option
			return args[:i+1]
		}
	}
	return args
}
