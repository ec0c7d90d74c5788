package finding

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// scopesMax is the maximum number of prefixes, such as "segment after: ", that may precede a stored message.
const scopesMax = 2

// Parse converts a stored sentence, without its severity prefix, to a code and values. If no template matches the
// entire sentence, the sentence is returned in values[Text]. If no template matches at all, the code is Other.
func Parse(sentence string) (code string, run int, values Values) {
	for _, template := range []string{"run {run:0}: ", "run {run:0}, "} {
		if found, rest, ok := match(template, sentence); ok && run == 0 {
			if n, _ := found["run"].(float64); n >= 1 && n <= math.MaxInt32 {
				run = int(n)
				sentence = rest
			}
		}
	}

	body := sentence
	host := ""
	if i := strings.LastIndex(body, " (host "); i >= 0 && strings.HasSuffix(body, ")") {
		body, host = body[:i], body[i+len(" (host "):len(body)-1]
	}

	// Use the leftmost match, because the details of an error or a repeated run may quote another message.
	code, values, whole := Other, Values{}, false
	for from, scopes := 0, 0; scopes <= scopesMax; scopes++ {
		if c, v, rest := bestMatch(body[from:]); v != nil {
			code = c
			values = v
			detail, detailed := strings.CutPrefix(rest, ": ")
			if detailed {
				values[Detail] = detail
			}
			_, complete := expand(Of(code).Message, values)
			whole = complete && (detailed || rest == "")
			addScope(values, strings.TrimSuffix(body[:from], ": "))
			break
		}
		i := strings.Index(body[from:], ": ")
		if i < 0 {
			break
		}
		from += i + len(": ")
	}

	if host != "" {
		values[Host] = host
	}
	if !whole {
		values[Text] = sentence
	}
	return code, run, values
}

func addScope(values Values, scope string) {
	if found, rest, ok := match("{fault} trial {trial:0}", scope); ok && rest == "" {
		values[Fault], values[Trial] = found[Fault], found[Trial]
	} else if scope != "" {
		values[At] = scope
	}
}

// bestMatch finds the template that matches the longest prefix of text, and returns the text after that prefix. It
// returns nil values if no template matches.
func bestMatch(text string) (code string, values Values, rest string) {
	rest = text
	for _, k := range catalog {
		if k.Code == Other {
			continue
		}

		for _, template := range append([]string{k.Message}, k.old...) {
			if found, after, ok := match(template, text); ok && len(after) < len(rest) {
				code = k.Code
				values = found
				rest = after
			}
		}
	}

	return code, values, rest
}

// match matches a template against the beginning of text. A placeholder extends to the literal that follows it, or to
// the end of the clause.
func match(template, text string) (values Values, rest string, ok bool) {
	for first := true; ; first = false {
		literal, p, after := cut(template)
		if text, ok = strings.CutPrefix(text, literal); !ok {
			return nil, "", false
		}
		if first {
			values = Values{}
		}
		if p.name == "" {
			return values, text, true
		}

		next, _, _ := cut(after)
		end := strings.Index(text, next)
		if next == "" {
			clause, _, _ := strings.Cut(text, ": ")
			end = len(clause)
		}
		if end <= 0 || (first && literal == "" && strings.Contains(text[:end], ": ")) {
			return nil, "", false
		}
		if values[p.name], ok = p.parse(text[:end]); !ok {
			return nil, "", false
		}

		template = after
		text = text[end:]
	}
}

func (p placeholder) parse(text string) (value any, ok bool) {
	switch p.format {
	case "":
		return text, true
	case "d":
		d, err := time.ParseDuration(text)
		return Scalar(d), err == nil
	default:
		number, err := strconv.ParseFloat(text, 64)
		return Scalar(number), err == nil
	}
}
