package redact

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Mask is the text that replaces each secret.
const Mask = "REDACTED"

// distinctMin is the minimum length of a secret that is removed wherever it appears. A shorter secret would also match
// unrelated text, and the position of the masks would reveal it.
const distinctMin = 8

// Redactor removes secrets from text. The zero value has no registered secrets, and only removes values that match
// common patterns, such as password flags.
type Redactor struct{ secrets []string }

// New returns a Redactor that removes the given secrets, including their shell-quoted, Go-quoted and URL-encoded forms.
func New(secrets ...string) Redactor { return Redactor{}.with(secrets) }

func (r Redactor) with(secrets []string) Redactor {
	all := slices.Clone(r.secrets)
	inDoubleQuotes := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`")
	for _, s := range secrets {
		if s == "" || s == Mask {
			continue
		}
		quoted := strconv.Quote(s)
		all = append(all, s, strings.ReplaceAll(s, "'", `'\''`), inDoubleQuotes.Replace(s), quoted[1:len(quoted)-1],
			url.QueryEscape(s), url.PathEscape(s))
	}
	slices.Sort(all)
	return Redactor{slices.Compact(all)}
}

var secretVariable = regexp.MustCompile(`(?i)^` + secretName + `$`)

// WithEnvironment adds the values of variables such as REDISCLI_AUTH and GITHUB_TOKEN as secrets, because the user's
// shell may have expanded them into a command. environ has the format of os.Environ. Short values, such as "true", are
// ignored.
func (r Redactor) WithEnvironment(environ []string) Redactor {
	var secrets []string
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if secretVariable.MatchString(name) && (len(value) >= distinctMin || name == "REDISCLI_AUTH") {
			secrets = append(secrets, value)
		}
	}
	return r.with(secrets)
}

// WithCommands adds the secrets that it detects in the commands, because a command may print them. Detection is
// heuristic, so short values are ignored.
func (r Redactor) WithCommands(commands ...string) Redactor {
	var secrets []string
	for _, command := range commands {
		for _, s := range usualForms(command) {
			value := strings.Trim(command[s.from:s.to], `'"\`)
			decoded, _ := url.PathUnescape(value) // empty if value is not URL-encoded
			for _, guess := range []string{value, decoded} {
				if len(guess) >= distinctMin {
					secrets = append(secrets, guess)
				}
			}
		}
	}
	return r.with(secrets)
}

// span is the byte range [from, to) of a secret.
type span struct{ from, to int }

// Text returns text with each secret replaced by [Mask]. A short secret is replaced only if it appears in a common
// pattern, such as after a password flag.
func (r Redactor) Text(text string) string { return r.mask(text, false) }

// Command is like Text, but for a command or its output. It also replaces a short secret that is a whole shell word.
func (r Redactor) Command(text string) string { return r.mask(text, true) }

func (r Redactor) mask(text string, command bool) string {
	spans := append(usualForms(text), r.known(text, command)...)
	if len(spans) == 0 {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	var out strings.Builder
	done := 0
	for i, s := range spans {
		if i == 0 || s.from > done {
			out.WriteString(text[done:s.from] + Mask)
		}
		done = max(done, s.to)
	}
	return out.String() + text[done:]
}

// known returns the positions of the registered secrets in text.
func (r Redactor) known(text string, command bool) (spans []span) {
	for _, secret := range r.secrets {
		for from := 0; ; from++ {
			i := strings.Index(text[from:], secret)
			if i < 0 {
				break
			}
			from += i
			to := from + len(secret)
			if len(secret) >= distinctMin || command && wholeWord(text[:from], text[to:]) {
				spans = append(spans, span{from, to})
			}
		}
	}
	return spans
}

// wholeWord reports whether a match is a whole shell word, with or without quotes, given the text before and after it.
func wholeWord(before, after string) bool {
	before, after = strings.TrimRight(before, `'"\`), strings.TrimLeft(after, `'"\`)
	return (before == "" || strings.ContainsAny(before[len(before)-1:], " \t\r\n")) &&
		(after == "" || strings.ContainsAny(after[:1], " \t\r\n;&|)"))
}

func alphanumericAt(text string, i int) bool {
	if i < 0 || i >= len(text) {
		return false
	}
	c := text[i]
	return c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

var secretOption = regexp.MustCompile(`^(?:-a|` + secretFlag + `)$`)

// Args returns a command line without secrets. Each argument may itself be a command.
func (r Redactor) Args(args []string) []string {
	out := slices.Clone(args)
	for i, arg := range args {
		if out[i] = r.Command(arg); i > 0 && secretOption.MatchString(args[i-1]) && !toggle.MatchString(arg) {
			out[i] = Mask
		}
	}
	return out
}

// Error returns an error that wraps err and whose message has no secrets.
func (r Redactor) Error(err error) error {
	if err == nil {
		return nil
	}
	if text := r.Text(err.Error()); text != err.Error() {
		return redactedError{text, err}
	}
	return err
}

type redactedError struct {
	text  string
	cause error
}

// Error implements error.
func (e redactedError) Error() string { return e.text }

// Unwrap returns the original error.
func (e redactedError) Unwrap() error { return e.cause }
