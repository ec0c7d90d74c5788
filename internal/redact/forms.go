package redact

import (
	"regexp"
	"strings"
)

const (
	// secretName matches the name of a variable, a key or a flag whose value is a secret. Matching ignores case.
	secretName = `(?:[\w.-]*(?:password|passwd|passphrase|secret|token|(?:api|access|secret)[_-]?key)|` +
		`(?:[\w.-]*[_.-])?(?:pass|auth)|[\w.-]*_pwd|sshpass|requirepass|masterauth)`
	secretFlag = `--?(?i:` + secretName + `)`
	// wordStart matches the boundary before a shell word. sameCommand skips to a later word of the same simple command.
	wordStart   = `(?:^|[\s'"(;&|])`
	sameCommand = `\b(?:(?:[^;&|\n]|\b&\b|\\\n)*?\s)?`
	// commandStart matches the text before a program name. That includes ": ", after which error messages quote commands.
	commandStart = `(?:^|^--[\w-]+=|[;&|('"\n]|: )\s*(?:(?:sudo|if|while|until|!|\w+=\S*|ssh [^\s-]\S*)\s+)*(?:\S*/)?`
	quotedWord   = `'[^']*'|"[^"]*"`
)

// beforeSecret holds patterns for the text that immediately precedes a secret.
var beforeSecret = []*regexp.Regexp{
	regexp.MustCompile(wordStart + secretFlag + `[ \t]+`),
	regexp.MustCompile(`(?i)(?:^|[^\w.-])` + secretName + `(?:=|\\?":[ \t]*)`),
	regexp.MustCompile(`(?i)\b(?:requirepass|masterauth|auth-pass[ \t]+\S+)[ \t]+`),
	regexp.MustCompile(`\bsshpass(?:[ \t]+-v+|[ \t]+-P[ \t]*(?:` + quotedWord + `|\S+))*[ \t]+-p[ \t]*`),
	regexp.MustCompile(`\b(?:docker|podman) login` + sameCommand + `-p[ \t]*`),
	regexp.MustCompile(`\b(?:mysql|mariadb)\w*` + sameCommand + `-p`),
	regexp.MustCompile(`\bipmitool` + sameCommand + `-P[ \t]*`),
	regexp.MustCompile(`-cli` + sameCommand + `(?i:auth)[ \t]+`),
	regexp.MustCompile(`-cli` + sameCommand + `(?i:auth)[ \t]+[^\s;&|]+[ \t]+`), // AUTH user password
	regexp.MustCompile(`(?i)\b(?:authorization:[ \t]*(?:bearer|basic|token)[ \t]|x-[\w-]*(?:token|key):)[ \t]*`),
}

var (
	// optionA matches the password option of redis-cli, and of scripts that wrap it.
	optionA = regexp.MustCompile(wordStart + `-a[ \t]+`)
	// otherA matches the start of a command in which -a has another meaning.
	otherA = regexp.MustCompile(`(?:^|[\s'"(;&|/=])(?:cp|rsync|ls|ps|tee|uname|grep|pgrep|pkill|ss|netstat|docker \w+|` +
		`podman \w+|ssh(?:[ \t]+-\w+|[ \t]+-[FiJlop][ \t]+\S+)*)(?:[ \t]+-\w+)*[ \t]*$|` +
		commandStart + `(?:ansible|pkill|test|\[)(?:[ \t](?:[^;&|(\x60\n'"]|` + quotedWord + `)*)?$`)
	// userAndPassword matches the USER: prefix of the -u and --user options of curl and etcdctl.
	userAndPassword = regexp.MustCompile(`\b(?:curl|etcdctl)` + sameCommand +
		`(?:-u[ \t]*|--user[ \t=]+)(['"]?)[A-Za-z][\w.@-]*:`)
	// inURL captures the scheme and the user information. A password may contain any unescaped punctuation.
	inURL = regexp.MustCompile(`\b([A-Za-z][A-Za-z0-9+.-]*)://([^\s/:'"]*(?::\S*)?)@`)
	// inSSHURL captures the password of an ssh:// URL, which may be part of a comma-separated list of hosts.
	inSSHURL = regexp.MustCompile(`ssh://[^\s/:'",]*:([^\s,]*)@`)
	// portAndPath matches a port and path after the host of an ssh:// URL. An @ after them does not mark credentials.
	portAndPath = regexp.MustCompile(`^\d+[/=:]`)
	// toSudo captures a password that is piped to sudo.
	toSudo = regexp.MustCompile(`\becho[ \t]+([^|;&\n]*[^|;&\s])[ \t]*\|[ \t]*sudo[ \t]+(?:-\w+[ \t]+)*-S\b`)
	// reference matches a shell variable or command substitution, which only refers to a secret. An unquoted lower-case
	// $word does not match, because it may be a literal password.
	reference = regexp.MustCompile(`^(?:\\?"?\\?\$(?:[A-Z_][A-Z0-9_]*|\{\w+\})|\\?"\\?\$\w+)\\?"?$|^\\?"?\\?\$\(`)
	// toggle matches a value that enables or disables a feature, as in auth=off.
	toggle = regexp.MustCompile(`(?i)^(?:on|off|yes|no|true|false|none)$`)
)

// usualForms finds secrets by common patterns, such as password flags and credentials in URLs.
func usualForms(text string) (spans []span) {
	add := func(from, to int) {
		if to > from && !reference.MatchString(text[from:to]) && !toggle.MatchString(text[from:to]) &&
			!strings.HasPrefix(text[from:], "$(") {
			spans = append(spans, span{from, to})
		}
	}
	for _, before := range beforeSecret {
		for _, m := range before.FindAllStringIndex(text, -1) {
			add(m[1], wordEnd(text, m[1]))
		}
	}
	for _, m := range optionA.FindAllStringIndex(text, -1) {
		if !otherA.MatchString(text[:m[0]]) {
			add(m[1], wordEnd(text, m[1]))
		}
	}
	for _, m := range userAndPassword.FindAllStringSubmatchIndex(text, -1) {
		if !strings.HasPrefix(text[m[1]:], "//") { // not a URL
			add(m[1], wordEnd(text, m[2])-(m[3]-m[2])) // without the closing quote
		}
	}
	for _, m := range toSudo.FindAllStringSubmatchIndex(text, -1) {
		add(m[2], m[3])
	}
	for _, m := range inURL.FindAllStringSubmatchIndex(text, -1) {
		if !strings.HasSuffix(text[m[2]:m[3]], "ssh") { // also covers redis://PASSWORD@host and https://TOKEN@host
			add(m[4]+strings.Index(text[m[4]:m[5]], ":")+1, m[5])
		}
	}
	for _, m := range inSSHURL.FindAllStringSubmatchIndex(text, -1) {
		if !portAndPath.MatchString(text[m[2]:m[3]]) {
			add(m[2], m[3])
		}
	}
	return spans
}

// wordEnd returns the end of the shell word at start. The word may be part of a quoted command, as in
// ssh host "redis-cli -a 'pass word'".
func wordEnd(text string, start int) int {
	outer, inner := "", ""
	for i := 0; i < start; {
		token := tokenAt(text, i)
		if token == outer {
			outer = ""
		} else if outer == "" && (token == `"` || token == `'` && !alphanumericAt(text, i-1)) {
			outer = token
		}
		i += len(token)
	}
	for i := start; i < len(text); {
		token := tokenAt(text, i)
		switch {
		case token == inner:
			inner = ""
		case inner != "":
		case token == outer && i > start, len(token) == 1 && strings.Contains(" \t\n;&|<>()", token),
			strings.HasPrefix(text[i:], ": "): // end of a command quoted in an error message
			return i
		case token == `'`, token == `"`, token == `'\''`, token == `\"` && outer == `"`:
			inner = token
		}
		i += len(token)
	}
	return len(text)
}

// tokenAt returns the byte at i, or the escape sequence that starts there.
func tokenAt(text string, i int) string {
	switch {
	case strings.HasPrefix(text[i:], `'\''`):
		return `'\''`
	case text[i] == '\\' && i+1 < len(text):
		return text[i : i+2]
	default:
		return text[i : i+1]
	}
}
