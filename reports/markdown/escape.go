package markdown

import (
	"regexp"
	"strings"
	"unicode"
)

var (
	// codeSpan matches a code span with a boundary on each side. An adjacent bare URL or backquote would change where the
	// span ends.
	codeSpan = regexp.MustCompile("(?:^|[ (])(`[^`]+`)(?:$|[^`])")
	// blockStart matches the marker of a heading, block quote, list item or rule. Text escapes its last character.
	blockStart = regexp.MustCompile(`^(?:[#>]|[-+](?: |$)|--|\d{1,9}[.)](?: |$))`)
	// inline matches each character of inline markup.
	inline = regexp.MustCompile("[<*_\\[\\\\`~$]|\\]\\(|&#?\\w+;")
	// inlineInCell is like inline, but skips harmless text that is common in tables: intervals, "<1" and snake_case.
	inlineInCell = regexp.MustCompile("[*\\\\`~$]|&#?\\w+;|<[A-Za-z/!?]|<[^ <>*\\\\`~$&\\]]*@|\\][(\\[]|\\b_+|_+\\b")
	escaped      = strings.NewReplacer("<", "&lt;", "&", "&amp;", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, `\`, `\\`,
		"`", "\\`", "~", `\~`, "$", `\$`)
	// unlinked escapes the remaining markup, and the text that GitHub links or treats as a mention.
	unlinked = strings.NewReplacer("|", `\|`, "#", `\#`, ">", "&gt;", "@", "@&#8203;", "://", `\://`, "www.", `www\.`)
)

// Text escapes text that may start a line. The words callback transforms the text outside code spans before it is
// escaped.
func Text(text string, words func(string) string) string {
	text = strings.TrimLeft(escape(text, inline, words), " ")
	if start := strings.TrimSpace(blockStart.FindString(text)); start != "" {
		return text[:len(start)-1] + `\` + text[len(start)-1:]
	}
	return text
}

// Prose is like [Text], but does not transform the text before escaping it.
func Prose(text string) string { return Text(text, unchanged) }

func unchanged(text string) string { return text }

// List returns a bulleted list of the escaped items.
func List(items []string, escape func(string) string) (list string) {
	for _, item := range items {
		list += "- " + escape(item) + "\n"
	}
	return list
}

// Cell escapes the text of a table cell.
func Cell(text string) string {
	return strings.ReplaceAll(escape(text, inlineInCell, unchanged), "|", `\|`)
}

// Target escapes the destination of a link.
func Target(href string) string {
	return strings.NewReplacer(" ", "%20", "(", "%28", ")", "%29", "<", "%3C", "\n", "%0A", "|", "%7C").Replace(href)
}

// Literal escapes text for a pull-request comment. It also prevents code spans, automatic links and mentions.
func Literal(text string) string { return unlinked.Replace(escaped.Replace(oneLine(text))) }

func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}

func escape(text string, markup *regexp.Regexp, words func(string) string) string {
	text = oneLine(text)
	prose := func(part string) string {
		return markup.ReplaceAllStringFunc(words(part), func(found string) string {
			if (found == "~" || found == "$") && strings.Count(text, found) == 1 { // a single ~ or $ is not markup
				return found
			}
			return escaped.Replace(found)
		})
	}

	var out strings.Builder
	done := 0
	for m := codeSpan.FindStringSubmatchIndex(text); m != nil; m = codeSpan.FindStringSubmatchIndex(text[done:]) {
		out.WriteString(prose(text[done:done+m[2]]) + text[done+m[2]:done+m[3]])
		done += m[3]
	}
	return out.String() + prose(text[done:])
}
