package claims

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/reports/stat"
)

// step is one step of a path: a field, a selection, or a function over a list.
type step struct {
	field    string
	selector string // the text between brackets
	call     string // the function argument, if field is a function name
	isCall   bool
}

// parsePath splits a path such as "run.arms[transport=tcp].steady" into steps.
func parsePath(text string) ([]step, error) {
	var steps []step
	for rest, first := text, true; rest != ""; first = false {
		if rest[0] == '[' {
			end := closingBracket(rest)
			if end < 0 || first {
				return nil, fmt.Errorf("%q: a bracket is unclosed, or does not follow a field", text)
			}
			steps = append(steps, step{selector: rest[1:end]})
			rest = rest[end+1:]
			continue
		}

		if !first {
			if rest[0] != '.' {
				return nil, fmt.Errorf("%q: a dot is missing before %q", text, rest)
			}
			rest = rest[1:]
		}

		n := strings.IndexAny(rest, ".[(")
		if n < 0 {
			n = len(rest)
		}

		s := step{field: rest[:n]}
		rest = rest[n:]
		if strings.HasPrefix(rest, "(") {
			end := strings.IndexByte(rest, ')')
			if end < 0 {
				return nil, fmt.Errorf("%q: unclosed parenthesis", text)
			}
			s.call = rest[1:end]
			s.isCall = true
			rest = rest[end+1:]
		}

		if s.field == "" {
			return nil, fmt.Errorf("%q: empty field name", text)
		}
		steps = append(steps, s)
	}

	if len(steps) == 0 {
		return nil, errors.New("empty path")
	}
	return steps, nil
}

// closingBracket returns the index of the first unquoted ']', or -1.
func closingBracket(text string) int {
	quoted := false
	for i, r := range text {
		switch {
		case r == '"':
			quoted = !quoted
		case r == ']' && !quoted:
			return i
		}
	}
	return -1
}

// walk follows the steps from a node, which is a map, a list, a lazily loaded value or a scalar.
func walk(node any, steps []step) (any, error) {
	for _, s := range steps {
		var err error
		if node, err = s.take(node); err != nil {
			return nil, err
		}
	}
	return load(node)
}

// lazy is a node that is loaded on demand.
type lazy func() (any, error)

func load(node any) (any, error) {
	if later, ok := node.(lazy); ok {
		return later()
	}
	return node, nil
}

func (s step) take(node any) (any, error) {
	node, err := load(node)
	if err != nil {
		return nil, err
	}
	if s.selector != "" || s.field == "" {
		return s.choose(node)
	}

	list, isList := node.([]any)
	if isList && (s.isCall || s.field == "count") {
		return s.aggregate(list)
	}
	if isList {
		if len(list) != 1 {
			return nil, fmt.Errorf("%s of a list of %d elements: choose one with [NAME]", s.field, len(list))
		}
		node = list[0]
	}

	fields, ok := node.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("cannot select %s: the value has no fields", s.field)
	}

	value, ok := fields[s.field]
	if !ok {
		return nil, fmt.Errorf("there is no field %s", s.field)
	}
	return value, nil
}

// choose returns the list elements or the report section that the selector matches.
func (s step) choose(node any) (any, error) {
	if sections, ok := node.(sections); ok {
		return sections.section(s.selector)
	}

	list, ok := node.([]any)
	if !ok {
		return nil, fmt.Errorf("cannot apply [%s]: the value is not a list", s.selector)
	}

	for _, key := range []string{"name", "kind"} {
		var named []any
		for _, element := range list {
			if fields, ok := element.(map[string]any); ok && fields[key] == s.selector {
				named = append(named, element)
			}
		}
		if len(named) > 0 {
			return named, nil
		}
	}

	conditions, err := parseConditions(s.selector)
	if err != nil {
		return nil, err
	}

	chosen := []any{}
	for _, element := range list {
		fits, err := conditions.fit(element)
		if err != nil {
			return nil, err
		}
		if fits {
			chosen = append(chosen, element)
		}
	}

	return chosen, nil
}

// aggregate applies the step's aggregate function, such as sum or median, to a field of the list's elements.
func (s step) aggregate(list []any) (any, error) {
	if s.field == "count" && !s.isCall {
		return json.Number(strconv.Itoa(len(list))), nil
	}

	difference := cut(s.call, "-")
	values, err := column(list, difference[0])
	if err != nil {
		return nil, err
	}

	if len(difference) > 1 {
		others, err := column(list, s.call[len(difference[0])+1:])
		if err != nil {
			return nil, err
		}
		for i := range values {
			values[i] -= others[i]
		}
	}

	var sum float64
	for _, x := range values {
		sum += x
	}

	sample := stat.Sorted(values)
	var x float64
	var enough bool
	switch s.field {
	case "sum":
		x = sum
		enough = len(values) > 0
	case "min":
		x, enough = sample.Min()
	case "max":
		x, enough = sample.Max()
	case "median":
		enough = len(values) > 0
		if enough {
			x = sample.OrderStatistic(.5)
		}
	default:
		return nil, fmt.Errorf("unknown function %s: use count, sum, min, max or median", s.field)
	}

	if !enough {
		return nil, fmt.Errorf("%s of an empty list", s.field)
	}
	return json.Number(strconv.FormatFloat(x, 'g', -1, 64)), nil
}

// column returns the numeric value of a field for each element.
func column(list []any, field string) ([]float64, error) {
	steps, err := parsePath(field)
	if err != nil {
		return nil, err
	}

	values := make([]float64, len(list))
	for i, element := range list {
		value, err := walk(element, steps)
		if err != nil {
			return nil, fmt.Errorf("element %d: %w", i+1, err)
		}
		x, err := numberOf(value)
		if err == nil && x == -1 {
			err = errors.New("the value was not observed (-1)")
		}
		if err != nil {
			return nil, fmt.Errorf("element %d, %s: %w", i+1, field, err)
		}
		values[i] = x
	}

	return values, nil
}

// condition is one comparison in a selector, such as "c>1" in "[a=b,c>1]".
type condition struct {
	path     []step
	operator string
	value    string
}

type conditions []condition

// operators lists the comparison operators in matching order, longest first.
func operators() []string { return []string{"<=", ">=", "!=", "=", "<", ">"} }

func parseConditions(text string) (conditions, error) {
	var all conditions
	for _, part := range cut(text, ",") {
		part = strings.TrimSpace(part)
		c, err := parseCondition(part)
		if err != nil {
			return nil, fmt.Errorf("[%s]: %w", text, err)
		}
		all = append(all, c)
	}
	return all, nil
}

func parseCondition(text string) (condition, error) {
	at := strings.IndexAny(text, "=<>!")
	if at <= 0 {
		return condition{}, fmt.Errorf("%q is neither the name of an element nor a comparison", text)
	}

	path, err := parsePath(strings.TrimSpace(text[:at]))
	if err != nil {
		return condition{}, err
	}

	for _, operator := range operators() {
		if rest, ok := strings.CutPrefix(text[at:], operator); ok {
			value := strings.TrimSpace(rest)
			if len(value) >= 2 && value[0] == '"' && value[len(value)-1] == '"' {
				value = value[1 : len(value)-1]
			}
			return condition{path: path, operator: operator, value: value}, nil
		}
	}
	return condition{}, fmt.Errorf("%q is not a valid comparison", text)
}

// fit reports whether the element satisfies all conditions.
func (all conditions) fit(element any) (bool, error) {
	for _, c := range all {
		node, err := walk(element, c.path)
		if err != nil {
			return false, err
		}
		if node == nil { // null fails every comparison
			return false, nil
		}
		holds, err := c.holds(node)
		if err != nil || !holds {
			return false, err
		}
	}
	return true, nil
}

func (c condition) holds(node any) (bool, error) {
	text := fmt.Sprint(node)
	order := strings.Compare(text, c.value)
	x, notNumber := numberOf(node)
	if y, err := strconv.ParseFloat(c.value, 64); notNumber == nil && err == nil {
		order = cmp.Compare(x, y)
	} else if strings.ContainsAny(c.operator, "<>") {
		return false, fmt.Errorf("%q %s %q: only numbers can be ordered", text, c.operator, c.value)
	}

	switch c.operator[0] {
	case '<':
		return order < 0 || (order == 0 && c.operator == "<="), nil
	case '>':
		return order > 0 || (order == 0 && c.operator == ">="), nil
	default:
		return (order == 0) == (c.operator == "="), nil
	}
}
