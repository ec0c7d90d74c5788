package redact

import (
	"regexp"
	"strings"
)

const (
	// secretName matches the name of a variable, a key or a flag whose value is a secret. Matching ignores case.
	secretName = `(?:[\w.-]*(?:password|passwd|passphrase|secret(?:[_-]?id|_key_base)?|token|cookie|authorization|` +
		`(?:api|access|account|secret|private|signing|encryption|master|license|unseal|auth)[_-]?key)|` +
		`(?:[\w.-]*[_.-])?(?:pass|auth|pw|psk|jwt|encrypt)|[\w.-]+[_-](?:pwd|pat|credentials?)|` +
		`(?:[\w.-]*\.)?(?:(?-i:[A-Z0-9_]+_KEY)|sshpass|requirepass|masterauth))`
	// ambiguousName matches a name whose value may instead select a mode, as in auth=scram.
	ambiguousName = `(?:axes\.)?(?:vars\.)?(?:auth|encrypt|jwt|pass)`
	shortWord     = `[a-z]{1,10}`
	secretFlag    = `--?(?i:` + secretName + `)`
	// scheme matches the part of an Authorization header that is not secret.
	scheme = `(?i:(?:bearer|basic|token)[ \t]+)?`
	// wordStart matches the boundary before a shell word. sameCommand skips to a later word of the same simple command.
	wordStart   = `(?:^|[\s'"(;&|}])`
	sameCommand = `\b(?:(?:[^;&|\n]|\b&\b|\\\n)*?\s)?`
	// commandStart matches the text before a program name. That includes ": ", after which error messages quote commands.
	commandStart = `(?:^|^--[\w-]+=|[;&|('"\n]|: )\s*(?:(?:sudo|if|while|until|!|\w+=\S*|ssh [^\s-]\S*)\s+)*(?:\S*/)?`
	quotedWord   = `'[^']*'|"[^"]*"`
	quotedText   = `'([^'\n]*)'|"((?:[^"\\\n]|\\.)*)"`
)

// beforeSecret holds patterns for the text that precedes a secret shell word.
var beforeSecret = []*regexp.Regexp{
	regexp.MustCompile(wordStart + secretFlag + `(?:[ \t]*\\\n[ \t]*|[ \t]*\n[ \t]+|[ \t]+)`),
	regexp.MustCompile(`(?i)(?:^|[^\w.-])` + secretName + `=`),
	regexp.MustCompile(`\b(?:vault|bao) (?:login|operator unseal)(?:[ \t]+-\S+)*[ \t]+`),
	regexp.MustCompile(`(?i)\b(?:requirepass|masterauth|auth-pass[ \t]+\S+)[ \t]+`),
	regexp.MustCompile(`\bsshpass(?:[ \t]+-v+|[ \t]+-P[ \t]*(?:` + quotedWord + `|\S+))*[ \t]+-p[ \t]*`),
	regexp.MustCompile(`\b(?:docker|podman) login` + sameCommand + `-p[ \t]*`),
	regexp.MustCompile(`\b(?:mysql|mariadb)\w*` + sameCommand + `-p`),
	regexp.MustCompile(`\bipmitool` + sameCommand + `-P[ \t]*`),
	regexp.MustCompile(`-cli` + sameCommand + `(?i:auth)[ \t]+`),
	regexp.MustCompile(`-cli` + sameCommand + `(?i:auth)[ \t]+[^\s;&|]+[ \t]+`), // AUTH user password
}

// aroundSecret holds patterns whose groups capture a secret.
var aroundSecret = []*regexp.Regexp{
	// HTTP headers, signed URLs and a password that is piped to sudo.
	regexp.MustCompile(`(?i)\b(?:authorization|cookie|(?:x|api|private)-[\w-]*(?:token|key)):[ \t]*` + scheme +
		`((?:="[^\s"]+"|[^\n'"])+)`),
	regexp.MustCompile(`(?i)[?&](?:sig|[\w-]*signature)=([^\s&'"]+)|hooks\.slack\.com/services/([\w/]+)`),
	regexp.MustCompile(`\becho[ \t]+([^|;&\n]*[^|;&\s])[ \t]*\|[ \t]*sudo[ \t]+(?:-\w+[ \t]+)*-S\b`),
	// JSON, also within a quoted string, and lists of arguments.
	regexp.MustCompile(`(?i)` + secretName + `(?:["']\s*:\s*(?:` + quotedText + `|(\w+))|\\":\s*\\"(.*?)\\")`),
	regexp.MustCompile(`[\s\['",]` + secretFlag + `(?:["']?,|")[ \t]*(?:` + quotedText + `|([^\s,\]]+)[,\]])`),
	// Entries of configuration files: on a line of their own (also in a log excerpt), in braces, or with a quoted value.
	regexp.MustCompile(`(?im)(?:^| \| )[ \t]*(?:[#>-] +)?` + secretName + `(?::|[ \t]+=)[ \t]+([^\s'"\[{|>].*)`),
	regexp.MustCompile(`(?i)[{,] *` + secretName + `: +([^\s'"\[{][^\n,}]*)`),
	regexp.MustCompile(`(?i)(?:^|[^\w.-])` + secretName + `(?::|[ \t]+=)[ \t]*(?:` + quotedText + `)`),
	// SQL and Redis commands.
	regexp.MustCompile(`(?i)\b(?:password|identified by) '([^'\n]*)'|\b(?:set)?user \S+ on (?:\S+ )*?>([^\s'"]+)`),
	regexp.MustCompile(`(?m)^AUTH (?:\S+ )?(\S+)$`),
	// Prose, if the value cannot be a word.
	regexp.MustCompile(`(?i)(?:password|token|secret):? +(\w[\w+=~-]{4,}\d[\w+/=.~-]*)|\bbearer +([\w+/=.~-]{16,})`),
	// Formats that identify a secret: GitHub, GitLab, npm, Slack, Stripe, Vault, Google, AWS, NATS, JWT and PEM.
	regexp.MustCompile(`\b((?:gh[opsur]_|github_pat_|glpat-|npm_[A-Za-z0-9]{16}|xox[a-z]-|[sr]k_live_|sk-|hv[sbr]\.|` +
		`AIza)[\w-]{20,}|A[KS]IA[A-Z0-9]{16}\b|S[UAO][A-Z2-7]{56}\b|eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)`),
	regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----\s*(.*?)\s*(?:-----END|\z)`),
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
	// reference matches a shell variable or command substitution, which only refers to a secret. An unquoted lower-case
	// $word does not match, because it may be a literal password.
	reference = regexp.MustCompile(`^(?:\\?"?\\?\$(?:[A-Z_][A-Z0-9_]*|\{\w+\})|\\?"\\?\$\w+)\\?"?$|^\\?"?\\?\$\(`)
	// harmless matches a value that selects a feature, as in auth=off, the next flag, a bare scheme, and a mask.
	harmless = regexp.MustCompile(`^(?i:on|off|yes|no|true|false|none|null|[01]|enabled|disabled|basic|simple|jwt|` +
		`m?tls|cert|password|token)$|^--[a-z][a-z-]*(?:=|$)|^` + scheme + `(?:$|` + Mask + `(?:$|-\d+\b))`)
	// placeholder matches a placeholder of a system file.
	placeholder = regexp.MustCompile(`\{\{[^{}\n]*\}\}`)
	isName      = regexp.MustCompile(`(?i)^` + secretName + `$`)
	isAmbiguous = regexp.MustCompile(`^[^\w.-]?` + ambiguousName + `=?$`)
	plainWord   = regexp.MustCompile(`^` + shortWord + `$`)
	// modes matches a list of plain words, which the other axes of an arm's name may follow.
	modes       = regexp.MustCompile(`^` + shortWord + `(?:,` + shortWord + `)*(?:$|,[\w.-]+=)`)
	afterScheme = regexp.MustCompile(`^` + scheme)
)

// literal returns the parts of text[from:to] that can be a secret: no placeholder, reference or harmless value.
func literal(text string, from, to int) (spans []span) {
	if to <= from || reference.MatchString(text[from:to]) || strings.HasPrefix(text[from:], "$(") {
		return nil
	}
	start, holes := from, placeholder.FindAllStringIndex(text[from:to], -1)
	for _, hole := range append(holes, []int{to - start, to - start}) {
		part := text[from : start+hole[0]]
		if (holes == nil || strings.Trim(part, " \t\n'\"\\:") != "") && !harmless.MatchString(part) {
			spans = append(spans, span{from, start + hole[0]})
		}
		from = start + hole[1]
	}
	return spans
}

// usualForms finds secrets by common patterns, such as password flags and credentials in URLs.
func usualForms(text string) (spans []span) {
	if len(text) < 20 && !strings.ContainsAny(text, " \t\n=:,\"") { // too short for a token, and without a name
		return nil
	}

	add := func(from, to int) { spans = append(spans, literal(text, from, to)...) }
	for _, before := range beforeSecret {
		for _, m := range before.FindAllStringIndex(text, -1) {
			end := wordEnd(text, m[1])
			if !isAmbiguous.MatchString(text[m[0]:m[1]]) || !modes.MatchString(text[m[1]:end]) {
				add(m[1], end)
			}
		}
	}

	for _, around := range aroundSecret {
		for _, m := range around.FindAllStringSubmatchIndex(text, -1) {
			for i := 2; i < len(m); i += 2 {
				add(m[i], m[i+1])
			}
		}
	}

	for _, m := range optionA.FindAllStringIndex(text, -1) {
		if !otherA.MatchString(text[lineStart(text, m[0]):m[0]]) {
			add(m[1], wordEnd(text, m[1]))
		}
	}

	for _, m := range userAndPassword.FindAllStringSubmatchIndex(text, -1) {
		if !strings.HasPrefix(text[m[1]:], "//") { // not a URL
			add(m[1], wordEnd(text, m[2])-(m[3]-m[2])) // without the closing quote
		}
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

// lineStart returns the start of the line that contains i. It looks back at most 4 KiB, to bound the cost per match.
func lineStart(text string, i int) int {
	from := max(0, i-4<<10)
	return from + strings.LastIndexByte(text[from:i], '\n') + 1
}

// wordEnd returns the end of the shell word at start. The word may be part of a quoted command, as in
// ssh host "redis-cli -a 'pass word'".
func wordEnd(text string, start int) int {
	outer := ""
	inner := ""
	for i := lineStart(text, start); i < start; {
		token := tokenAt(text, i)
		if token == outer {
			outer = ""
		} else if outer == "" && (token == `"` || (token == `'` && !alphanumericAt(text, i-1))) {
			outer = token
		}
		i += len(token)
	}

	for i := start; i < len(text); {
		token := tokenAt(text, i)
		switch {
		case token == inner:
			inner = ""
		case inner != "" && (token != "\n" || strings.Contains(text[i:], inner)):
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

// tokenAt returns the byte at i, or the escape sequence or placeholder that starts there.
func tokenAt(text string, i int) string {
	switch {
	case strings.HasPrefix(text[i:], `'\''`):
		return `'\''`
	case text[i] == '\\' && i+1 < len(text):
		return text[i : i+2]
	case strings.HasPrefix(text[i:], "{{"):
		if m := placeholder.FindStringIndex(text[i:min(len(text), i+256)]); m != nil && m[0] == 0 {
			return text[i : i+m[1]]
		}
	}
	return text[i : i+1]
}
