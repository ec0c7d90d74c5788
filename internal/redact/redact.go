package redact

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
)

// Mask is the text that replaces each secret.
const Mask = "REDACTED"

// DistinctMin is the minimum length of a secret that is removed wherever it appears. A shorter secret would also match
// unrelated text, and the position of the masks would reveal it.
const DistinctMin = 8

// Redactor removes secrets from text. The zero value has no registered secrets, and only removes values that match
// common patterns, such as password flags.
type Redactor struct{ secrets []string }

// New returns a Redactor that knows the given secrets, and those in the environment of this process.
func New(secrets ...string) Redactor {
	return Redactor{}.With(secrets...).withEnvironment(os.Environ())
}

// With adds secrets, including their shell-quoted, Go-quoted, URL-encoded and Base64 forms.
func (r Redactor) With(secrets ...string) Redactor {
	all := slices.Clone(r.secrets)
	inDoubleQuotes := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`")
	for _, s := range secrets {
		if s == "" || s == Mask {
			continue
		}
		quoted := strconv.Quote(s)
		all = append(all, s, strings.ReplaceAll(s, "'", `'\''`), inDoubleQuotes.Replace(s), quoted[1:len(quoted)-1],
			url.QueryEscape(s), url.PathEscape(s))
		if len(s) >= DistinctMin {
			all = append(all, base64.RawStdEncoding.EncodeToString([]byte(s))[:len(s)*4/3])
		}
	}

	slices.Sort(all)
	return Redactor{slices.Compact(all)}
}

// Secrets returns the registered secrets and their encoded forms.
func (r Redactor) Secrets() []string { return slices.Clone(r.secrets) }

// withEnvironment adds the values of variables such as GITHUB_TOKEN, and the secrets within others, such as the
// password in DATABASE_URL. environ has the format of os.Environ. It ignores short values, and well-known ones such as
// POSTGRES_PASSWORD=postgres.
func (r Redactor) withEnvironment(environ []string) Redactor {
	for _, pair := range environ {
		switch name, value, _ := strings.Cut(pair, "="); {
		case name == "REDISCLI_AUTH":
			r = r.With(value)
		case isName.MatchString(name) && !strings.Contains(strings.ToLower(name), value):
			r = r.withGuesses(strings.Split(value, "\n")...)
		case strings.Contains(value, "://") && strings.Contains(value, "@"):
			r = r.withSpans(value, usualForms(value))
		}
	}
	return r
}

// WithCommands adds the secrets that it detects in commands, or in the arguments of one, because a command may print
// them.
func (r Redactor) WithCommands(commands ...string) Redactor {
	for i, spans := range listForms(commands) {
		r = r.withSpans(commands[i], spans)
	}
	return r
}

// withSpans adds the spans of text as guesses.
func (r Redactor) withSpans(text string, spans []span) Redactor {
	values := make([]string, len(spans))
	for i, s := range spans {
		values[i] = text[s.from:s.to]
	}
	return r.withGuesses(values...)
}

// withGuesses adds values that were detected by heuristics. It therefore ignores short values, plain words and the
// frame of a PEM block: --cluster-token raftmark does not make that word secret.
func (r Redactor) withGuesses(values ...string) Redactor {
	var secrets []string
	for _, value := range values {
		value = strings.Trim(value, "'\"\\ \t\r\n")
		decoded, _ := url.PathUnescape(value) // empty if value is not URL-encoded
		for _, guess := range []string{value, decoded} {
			if len(guess) >= DistinctMin && !plainWord.MatchString(guess) && !strings.HasPrefix(guess, "-----") {
				secrets = append(secrets, guess)
			}
		}
	}
	if secrets == nil {
		return r
	}
	return r.With(secrets...)
}

// span is the byte range [from, to) of a secret.
type span struct{ from, to int }

// Text returns text with each secret replaced by [Mask]. A short secret is replaced only if it appears in a common
// pattern, such as after a password flag. It costs about a microsecond per byte.
func (r Redactor) Text(text string) string { return r.mask(text, usualForms(text), false) }

// Known replaces only the registered secrets. It is fast enough for the path of a request.
func (r Redactor) Known(text string) string { return r.mask(text, nil, false) }

// Command is like Text, but for a command or its output. It also replaces a short secret that is a whole shell word.
func (r Redactor) Command(text string) string { return r.mask(text, usualForms(text), true) }

// mask replaces the given spans and the registered secrets.
func (r Redactor) mask(text string, spans []span, command bool) string {
	spans = append(spans, r.known(text, command)...)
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
			if len(secret) >= DistinctMin || (command && wholeWord(text[:from], text[to:])) {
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
	return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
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
