package expr

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Scope provides the values of names.
type Scope interface {
	// Lookup returns the value of a name. If ok is false, the value is absent, like a missing field of a reply.
	Lookup(name string) (value string, ok bool, err error)
	// Members returns one scope per node of the cluster. If others is true, it omits the current node.
	Members(others bool) []Scope
}

// Known returns an error if a name is not allowed.
type Known func(name string) error

type evaluator func(Scope) (value string, ok bool, err error)

// Expr is a parsed expression, which evaluates to a value or a condition.
type Expr struct {
	source string
	names  []string
	eval   evaluator
}

// Parse parses an expression.
func Parse(source string, known Known) (*Expr, error) {
	tokens, rest, err := lex(source)
	if err != nil {
		return nil, err
	}
	if rest != "" {
		return nil, fmt.Errorf("%.60q is an expression: write it without {{ and }}", source)
	}
	return parseTokens(tokens, known)
}

// String returns the expression's source.
func (e *Expr) String() string { return e.source }

// Uses reports whether the expression contains a name.
func (e *Expr) Uses(name string) bool { return slices.Contains(e.names, name) }

// Value evaluates the expression. If ok is false, the value is absent.
func (e *Expr) Value(s Scope) (value string, ok bool, err error) { return e.eval(s) }

// True reports whether the value is present and is none of "", "0" and "false" in any letter case.
func (e *Expr) True(s Scope) (bool, error) { return truth(e.eval(s)) }

func truth(value string, ok bool, err error) (bool, error) {
	return err == nil && ok && value != "" && value != "0" && !strings.EqualFold(value, "false"), err
}

// tokensMax limits the length of an expression, and therefore the recursion depth of its evaluation.
const tokensMax = 200

// word matches an operator or a name. A selector, as in json.kvs.key=YQ==.value, continues up to the next dot.
var word = regexp.MustCompile(`^(?:[=!<>]=|[<>]|(?:[^ \t\n|"'}=!<>]|![^ \t\n|"'}=]|=[^ \t\n|"'}=][^ \t\n|"'}.]*)+)`)

// lex splits text into words, operators, quoted strings and "|". It stops before "}}", and returns the remaining text.
func lex(text string) (tokens []string, rest string, err error) {
	for {
		text = strings.TrimLeft(text, " \t\n")
		if text == "" || strings.HasPrefix(text, "}}") {
			return tokens, text, nil
		}

		var n int
		if quoted(text) {
			n = strings.IndexByte(text[1:], text[0]) + 2
			if n == 1 {
				return nil, "", fmt.Errorf("the string %.40s has no closing quote", strconv.Quote(text))
			}
		} else {
			n = max(1, len(word.FindString(text)))
		}

		tokens = append(tokens, text[:n])
		text = text[n:]
		if len(tokens) > tokensMax {
			return nil, "", fmt.Errorf("the expression has more than the maximum of %d words", tokensMax)
		}
	}
}

func quoted(token string) bool { return token != "" && (token[0] == '"' || token[0] == '\'') }

type parser struct {
	tokens []string
	known  Known
	names  []string
}

func parseTokens(tokens []string, known Known) (*Expr, error) {
	p := &parser{tokens: tokens, known: known}
	eval, err := p.chain("or", func() (evaluator, error) { return p.chain("and", p.comparison) })
	if err == nil && len(p.tokens) > 0 {
		err = fmt.Errorf("unexpected %.40q, want an operator (==, !=, <, <=, >, >=, contains, matches, and, or) or |",
			p.tokens[0])
	}
	if err != nil {
		return nil, err
	}
	return &Expr{source: strings.Join(tokens, " "), names: p.names, eval: eval}, nil
}

// accept consumes the next token if it is one of words.
func (p *parser) accept(words ...string) (word string) {
	if len(p.tokens) > 0 && slices.Contains(words, p.tokens[0]) {
		return p.next()
	}
	return ""
}

func (p *parser) next() (token string) {
	if len(p.tokens) > 0 {
		token = p.tokens[0]
		p.tokens = p.tokens[1:]
	}
	return token
}

// chain parses operands that are joined by "and" or by "or". Evaluation short-circuits.
func (p *parser) chain(joint string, operand func() (evaluator, error)) (evaluator, error) {
	left, err := operand()
	if err != nil || p.accept(joint) == "" {
		return left, err
	}
	right, err := p.chain(joint, operand)
	return func(s Scope) (string, bool, error) {
		is, err := truth(left(s))
		if err == nil && is == (joint == "and") {
			is, err = truth(right(s))
		}
		return strconv.FormatBool(is), true, err
	}, err
}

func (p *parser) comparison() (evaluator, error) {
	if p.accept("not") != "" {
		inner, err := p.comparison()
		return func(s Scope) (string, bool, error) {
			is, err := truth(inner(s))
			return strconv.FormatBool(!is), true, err
		}, err
	}

	left, err := p.pipeline()
	if err != nil {
		return nil, err
	}

	operator := p.accept("==", "!=", "<", "<=", ">", ">=", "contains", "matches")
	switch operator {
	case "":
		return left, nil
	case "matches":
		pattern, err := p.pattern()
		return func(s Scope) (string, bool, error) {
			value, ok, err := left(s)
			return strconv.FormatBool(ok && pattern.MatchString(value)), true, err
		}, err
	}

	rest := p.tokens
	right, err := p.pipeline()
	if err != nil && len(rest) == len(p.tokens)+1 && !quoted(rest[0]) { // the first word is not a known name
		err = fmt.Errorf("%w, or text in quotes", err)
	}

	return func(s Scope) (string, bool, error) {
		a, okA, errA := left(s)
		b, okB, errB := right(s)
		return strconv.FormatBool(okA && okB && compare(operator, a, b)), true, cmp.Or(errA, errB)
	}, err
}

func (p *parser) pattern() (*regexp.Regexp, error) {
	token := p.next()
	if !quoted(token) {
		return nil, fmt.Errorf("found %.40q, want a regular expression in quotes", token)
	}
	pattern, err := regexp.Compile(token[1 : len(token)-1])
	if err != nil {
		return nil, errors.New(strings.ReplaceAll(err.Error(), "\n", " "))
	}
	return pattern, nil
}

// leadingNumber returns the integer or dotted version at the start of text, or "". It runs for each operation of a
// load, where a regular expression would be too slow.
func leadingNumber(text string) string {
	end := 0
	for i := range len(text) {
		switch c := text[i]; {
		case c >= '0' && c <= '9':
			end = i + 1
		case c == '-' && i == 0:
		case c == '.' && i > 0 && i == end:
		default:
			return text[:end]
		}
	}
	return text[:end]
}

// compare applies a comparison operator. Integers and versions are ordered component by component, so 2.10 > 2.9.
// Ordering comparisons of other text are false.
func compare(operator, a, b string) bool {
	switch operator {
	case "==":
		return a == b
	case "!=":
		return a != b
	case "contains":
		return strings.Contains(a, b)
	}

	a = leadingNumber(a)
	b = leadingNumber(b)
	if a == "" || b == "" {
		return false
	}

	order := 0
	for order == 0 && a+b != "" {
		var partA, partB string
		partA, a, _ = strings.Cut(a, ".")
		partB, b, _ = strings.Cut(b, ".")
		x, _ := strconv.ParseInt(cmp.Or(partA, "0"), 10, 64) // a huge part saturates
		y, _ := strconv.ParseInt(cmp.Or(partB, "0"), 10, 64)
		order = cmp.Compare(x, y)
	}
	return (order < 0 && operator[0] == '<') || (order > 0 && operator[0] == '>') || (order == 0 && len(operator) == 2)
}

// filtersMax limits the number of filters per value, because repeated encoding makes a value grow exponentially.
const filtersMax = 4

func (p *parser) pipeline() (evaluator, error) {
	eval, err := p.operand()
	for n := 0; err == nil && p.accept("|") != ""; n++ {
		if n == filtersMax {
			return nil, fmt.Errorf("the value has more than the maximum of %d filters", filtersMax)
		}
		var apply filter
		apply, err = p.filter()
		input := eval
		eval = func(s Scope) (string, bool, error) {
			value, ok, err := input(s)
			if !ok || err != nil {
				return "", false, err
			}
			return apply(value)
		}
	}

	return eval, err
}

// foreign matches syntax of other languages within a name, which would otherwise be a key that is always absent.
var foreign = regexp.MustCompile(`&&|\[\d*\]|=[<>~]|^(field|header)\.[^=]*=`)

func (p *parser) operand() (evaluator, error) {
	token := p.next()
	switch {
	case token == "":
		return nil, errors.New("a value is missing")
	case quoted(token):
		token = token[1 : len(token)-1]
	case foreign.MatchString(token):
		return nil, fmt.Errorf("%.60q is not a valid name, want a form such as json.list.0.size >= 1 and field.a == 2", token)
	case token != "true" && token != "false" && leadingNumber(token) != token:
		p.names = append(p.names, token)
		return func(s Scope) (string, bool, error) { return s.Lookup(token) }, p.known(token)
	}
	return func(Scope) (string, bool, error) { return token, true, nil }, nil
}
