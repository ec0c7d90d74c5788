package expr

import "strings"

// plainWord is an argument, or a piece of a text, that is either fixed or one placeholder.
type plainWord struct {
	text  string
	value *Expr // nil for fixed text
}

// plainWords returns the arguments of a command such as SET {{key}} {{value}}. It returns nil unless spaces alone
// delimit them, and each is fixed text or one placeholder. The parser found the given placeholders in source.
func plainWords(source string, placeholders []*Expr) []plainWord {
	if strings.ContainsAny(source, `"'\`) {
		return nil
	}

	var words []plainWord
	for text := range strings.FieldsFuncSeq(source, func(r rune) bool { return r == ' ' || r == '\t' || r == '\n' }) {
		switch {
		case !strings.Contains(text, "{{"):
			words = append(words, plainWord{text: text})
		case len(placeholders) > 0 && text == "{{"+placeholders[0].source+"}}":
			words = append(words, plainWord{value: placeholders[0]})
			placeholders = placeholders[1:]
		default:
			return nil
		}
	}
	return words
}

// AppendPlain appends the texts that [Template.Words] returns, without allocating. If ok is false, the template is too
// complex for that or has an error, and the caller must use Words.
func (t *Template) AppendPlain(args []string, s Scope) (_ []string, ok bool) {
	return appendTexts(args, t.plain, s)
}

// flatText renders a template without blocks with at most one allocation. Rendering a request counts in its response
// time. If ok is false, the template is too complex for that or has an error.
func (t *Template) flatText(s Scope) (_ string, ok bool) {
	texts, ok := appendTexts(make([]string, 0, 16), t.flat, s)
	if !ok {
		return "", false
	}
	return strings.Join(texts, ""), true
}

func appendTexts(args []string, words []plainWord, s Scope) (_ []string, ok bool) {
	size := 0
	for _, w := range words {
		text := w.text
		if w.value != nil {
			value, present, err := w.value.Value(s)
			if !present || err != nil {
				return nil, false
			}
			text = value
		}

		args = append(args, text)
		size += len(text)
	}
	return args, len(words) > 0 && size <= outputBytesMax
}
