package redact

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Value returns the value of a variable, a label or a header without secrets. If name is that of a secret, such as
// db_password, the whole value is one.
func (r Redactor) Value(name, value string) string {
	return r.mask(value, valueForms(name, value), false)
}

func valueForms(name, value string) []span {
	if isName.MatchString(name) {
		return literal(value, len(afterScheme.FindString(value)), len(strings.TrimRight(value, "\n")))
	}
	return usualForms(value)
}

// Choice is like Value, for the value at an index of a list of alternatives. It keeps masked alternatives distinct.
func (r Redactor) Choice(name, value string, index int) string {
	if r.Value(name, value) == value {
		return value
	}
	return fmt.Sprintf("%s-%d", Mask, index+1)
}

// Pairs returns a copy of pairs, with [Redactor.Value] applied to each.
func (r Redactor) Pairs(pairs map[string]string) map[string]string {
	pairs = maps.Clone(pairs)
	for name, value := range pairs {
		pairs[name] = r.Value(name, value)
	}
	return pairs
}

// WithPairs adds the secrets among the values of variables.
func (r Redactor) WithPairs(pairs map[string]string) Redactor {
	for name, value := range pairs {
		r = r.withDistinct(value, valueForms(name, value))
	}
	return r
}

// Tree returns a copy of a decoded JSON or YAML mapping without secrets.
func (r Redactor) Tree(tree map[string]any) map[string]any { return r.subtree("", tree) }

func (r Redactor) subtree(parent string, tree map[string]any) map[string]any {
	tree = maps.Clone(tree)
	for key, value := range tree {
		tree[key] = r.node(nameOf(parent, key), value)
	}
	return tree
}

func (r Redactor) node(name string, node any) any {
	switch node := node.(type) {
	case map[string]any:
		return r.subtree(name, node)
	case []any:
		list, words := slices.Clone(node), make([]string, len(node))
		for i, item := range node {
			words[i] = fmt.Sprint(item)
		}
		for i, clean := range r.list(name, words) {
			if _, nested := node[i].(map[string]any); nested || clean == words[i] {
				list[i] = r.node(name, node[i])
			} else {
				list[i] = clean
			}
		}
		return list
	}
	if text := fmt.Sprint(node); node != nil && r.Value(name, text) != text {
		return r.Value(name, text)
	}
	return node
}

// nameOf returns the name that a mapping's key gives to its value. The keys that describe a variable of a system file
// inherit the variable's name. The values of "capture" are expressions, which only refer to a secret.
func nameOf(parent, key string) string {
	if parent == "capture" || key == "default" || key == "one_of" {
		return parent
	}
	return key
}

// list redacts a list in a file, which holds either alternatives for a named secret or the arguments of a command.
func (r Redactor) list(name string, items []string) []string {
	out := slices.Clone(items)
	for i, spans := range listForms(items) {
		if out[i] = r.mask(items[i], spans, false); isName.MatchString(name) {
			out[i] = r.Choice(name, items[i], i)
		}
	}
	return out
}

// Args returns a command line without secrets. Each argument may itself be a command.
func (r Redactor) Args(args []string) []string {
	out := slices.Clone(args)
	for i, spans := range listForms(args) {
		out[i] = r.mask(args[i], spans, true)
	}
	return out
}

// listForms returns the secrets of each argument: those within it, and those that earlier arguments announce.
func listForms(args []string) [][]span {
	words := make([]string, len(args)) // of the same lengths as args, but each is one shell word
	for i, arg := range args {
		word := []byte(arg)
		for j, c := range word {
			if strings.IndexByte(" \t\n;&|<>()'\"\\", c) >= 0 {
				word[j] = '*'
			}
		}
		words[i] = string(word)
	}
	all, announced, start := make([][]span, len(args)), usualForms(strings.Join(words, " ")), 0
	for i, arg := range args {
		all[i] = usualForms(arg)
		for _, s := range announced {
			// A match that the word also has alone may extend too far, because the word's delimiters are hidden.
			if s.from >= start && s.from < start+len(arg) && (s.from == start || usualForms(words[i]) == nil) {
				all[i] = append(all[i], literal(arg, s.from-start, len(arg))...)
			}
		}
		start += len(arg) + 1
	}
	return all
}
