package claims

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/reports/format"
)

// evaluation is the result of evaluating an expression.
type evaluation struct {
	expression string
	value      string // the stored or computed value, before formatting
	text       string // the formatted value
	source     string
	fault      error // set if a source is invalid and must not be quoted
}

// evaluate computes an expression, which consists of operands separated by operators, followed by an optional format.
func evaluate(text string, sources map[string]*source) (evaluation, error) {
	e := evaluation{expression: text}
	words := wordsOf(text)
	if len(words) == 0 {
		return e, errors.New("empty expression")
	}

	spec := ""
	if len(words)%2 == 0 {
		spec = words[len(words)-1]
		words = words[:len(words)-1]
	}

	value, err := e.operand(words[0], sources)
	if err != nil {
		return e, err
	}

	for i := 1; i < len(words); i += 2 {
		next, err := e.operand(words[i+1], sources)
		if err != nil {
			return e, err
		}
		if value, err = combine(value, words[i], next); err != nil {
			return e, err
		}
	}

	e.value = fmt.Sprint(value)
	e.text, err = formatValue(value, spec)
	return e, err
}

// wordsOf splits text at spaces and newlines outside brackets and quotes.
func wordsOf(text string) []string {
	return slices.DeleteFunc(cut(text, " \n"), func(word string) bool { return word == "" })
}

// cut splits text at each of the given separator characters, except inside brackets and quotes.
func cut(text, at string) []string {
	var parts []string
	depth := 0
	quoted := false
	from := 0
	for i, r := range text {
		switch {
		case r == '"':
			quoted = !quoted
		case quoted:
		case r == '[':
			depth++
		case r == ']':
			depth--
		case depth == 0 && strings.ContainsRune(at, r):
			parts = append(parts, text[from:i])
			from = i + 1
		}
	}

	return append(parts, text[from:])
}

// operand evaluates a number or a path. The value must be a scalar.
func (e *evaluation) operand(word string, sources map[string]*source) (any, error) {
	if _, err := strconv.ParseFloat(word, 64); err == nil {
		return json.Number(word), nil
	}

	steps, err := parsePath(word)
	if err != nil {
		return nil, err
	}

	s, ok := sources[steps[0].field]
	if !ok {
		return nil, fmt.Errorf("%s: no source is named %q", word, steps[0].field)
	}
	if !strings.Contains(e.source, s.dir) {
		e.source = strings.TrimPrefix(e.source+", "+s.dir, ", ")
	}
	if s.fault != nil {
		e.fault = s.fault
	}
	if len(steps) == 2 && steps[1].field == "dir" {
		return s.dir, nil
	}

	part, err := walk(s.root, s.steps)
	if err == nil {
		part, err = walk(part, steps[1:])
	}
	if err == nil {
		err = scalar(part)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", word, err)
	}

	return part, nil
}

func scalar(node any) error {
	switch v := node.(type) {
	case nil:
		return errors.New("the value is null: it was not measured, or its sample is too small")
	case string, bool, json.Number:
		return nil
	case []any:
		return fmt.Errorf("the value is a list of %d", len(v))
	default:
		return errors.New("the path does not lead to a single value")
	}
}

func numberOf(node any) (float64, error) {
	text, ok := node.(string)
	if n, isNumber := node.(json.Number); isNumber {
		text = n.String()
		ok = true
	}
	if !ok {
		return 0, fmt.Errorf("%v is not a number", node)
	}
	x, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
		return 0, fmt.Errorf("%q is not a number", text)
	}
	return x, nil
}

func combine(left any, operator string, right any) (any, error) {
	a, err := numberOf(left)
	if err != nil {
		return nil, err
	}

	b, err := numberOf(right)
	if err != nil {
		return nil, err
	}

	var x float64
	switch operator {
	case "+":
		x = a + b
	case "-":
		x = a - b
	case "*":
		x = a * b
	case "/":
		x = a / b
	default:
		return nil, fmt.Errorf("%q is not an operator: use + - * /", operator)
	}

	if math.IsNaN(x) || math.IsInf(x, 0) {
		return nil, fmt.Errorf("%v %s %v is not a number", a, operator, b)
	}
	return json.Number(strconv.FormatFloat(x, 'g', -1, 64)), nil
}

// formatValue formats a value with the named format.
func formatValue(value any, spec string) (string, error) {
	text := fmt.Sprint(value)
	switch spec {
	case "":
		return formatNone(value)
	case "commit":
		return text[:min(12, len(text))], nil
	case "date":
		at, err := time.Parse(time.RFC3339, text)
		return at.UTC().Format("2006-01-02"), err
	}

	x, err := numberOf(value)
	if err != nil {
		return "", err
	}

	if strings.HasPrefix(spec, "%") {
		return formatVerb(x, spec)
	}

	switch spec {
	case "us":
		return format.Duration(x), nil
	case "ms":
		return format.Duration(x * 1e3), nil
	case "count":
		return spaced(int64(math.Round(x))), nil
	case "comma":
		return format.Grouped(int64(math.Round(x))), nil
	default:
		return "", fmt.Errorf("unknown format %q: use us, ms, count, comma, commit, date, or a verb such as %%.1f", spec)
	}
}

// formatNone handles an expression without a format. It rejects non-integers, because their rounding must be explicit.
func formatNone(value any) (string, error) {
	text := fmt.Sprint(value)
	if _, isNumber := value.(json.Number); isNumber && strings.ContainsAny(text, ".eE") {
		return "", fmt.Errorf("%s needs a format, such as %%.1f", text)
	}
	return text, nil
}

func formatVerb(x float64, spec string) (string, error) {
	verb := spec[len(spec)-1]
	if strings.Count(spec, "%") != 1 {
		return "", fmt.Errorf("%q must contain exactly one verb", spec)
	}

	var text string
	switch verb {
	case 'd':
		text = fmt.Sprintf(spec, int64(math.Round(x)))
	case 'f', 'g', 'e':
		text = fmt.Sprintf(spec, x)
	default:
		return "", fmt.Errorf("%q: the verb must be one of d, f, g, e", spec)
	}

	if strings.Contains(text, "%!") {
		return "", fmt.Errorf("%q is not a valid number format", spec)
	}
	return text, nil
}

// spaced formats an integer in groups of three digits with no-break spaces: "1 234 567". Four digits are not grouped.
func spaced(n int64) string {
	if -10_000 < n && n < 10_000 {
		return strconv.FormatInt(n, 10)
	}
	return strings.ReplaceAll(format.Grouped(n), ",", "\u00a0")
}
