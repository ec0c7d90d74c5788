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
	if isAmbiguous.MatchString(name) && plainWord.MatchString(value) {
		return nil
	}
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
		r = r.withSpans(value, valueForms(name, value))
	}
	return r
}

// Config returns a copy of a decoded scenario without secrets. Like [Redactor.Scenario], it changes only free text.
func (r Redactor) Config(scenario map[string]any) map[string]any {
	clean := maps.Clone(scenario)
	for key, value := range scenario {
		if axes, ok := value.(map[string]any); ok && key == "axes" {
			axes = maps.Clone(axes)
			for axis, values := range axes {
				if freeText(scenario, []string{key, axis}) {
					axes[axis] = r.node(nameOf(key, axis), values)
				}
			}
			clean[key] = axes
		} else if freeText(scenario, []string{key}) {
			clean[key] = r.node(key, value)
		}
	}

	return clean
}

// freeText reports whether the value at a path of a scenario is free text. An axis is free text if it varies a variable
// instead of a key of the scenario. The keys system and routing are omitted from a scenario if they are not set.
func freeText(scenario map[string]any, path []string) bool {
	if len(path) > 1 && path[0] == "axes" {
		key, _, _ := strings.Cut(path[1], ".")
		return key == "vars" || (scenario[key] == nil && key != "system" && key != "routing")
	}
	return len(path) == 0 || slices.Contains([]string{"description", "vars", "settings"}, path[0])
}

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
		list := slices.Clone(node)
		words := make([]string, len(node))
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

	text := fmt.Sprint(node)
	if clean := r.Value(name, text); node != nil && clean != text {
		return clean
	}
	return node
}

// nameOf returns the name that a mapping's key gives to its value. The keys that describe a variable of a system file
// inherit the variable's name. The values of "capture" are expressions, which only refer to a secret. The name of an
// axis has the prefix "axes.".
func nameOf(parent, key string) string {
	if parent == "axes" {
		return "axes." + key
	}
	if parent == "capture" || key == "default" || key == "one_of" {
		return parent
	}
	return key
}

// list redacts a list in a file, which holds the values of an axis or of a named secret, or a command.
func (r Redactor) list(name string, items []string) []string {
	out := slices.Clone(items)
	for i, spans := range listForms(items) {
		if strings.HasPrefix(name, "axes.") || isName.MatchString(name) {
			out[i] = r.Choice(name, items[i], i)
		} else {
			out[i] = r.mask(items[i], spans, false)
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
