package tidy

import "sort"

// Rule is one check of the repository's source tree.
type Rule struct {
	Name  string
	Check func(*Tree) []Violation
}

// Rules returns all rules. The arguments are paths on this host that no file may mention, such as the checkout's path.
func Rules(localPaths ...string) []Rule {
	return []Rule{
		{Name: "layers", Check: checkLayers},
		{Name: "imports", Check: checkImports},
		{Name: "purity", Check: checkPurity},
		{Name: "random", Check: checkRandomness},
		{Name: "globals", Check: checkGlobals},
		{Name: "panics", Check: checkPanics},
		{Name: "readonly", Check: checkReadOnly},
		{Name: "docs", Check: checkDocs},
		{Name: "names", Check: checkNames},
		{Name: "size", Check: checkSizes},
		{Name: "format", Check: checkFormat},
		{Name: "links", Check: checkLinks},
		{Name: "anchors", Check: checkAnchors},
		{Name: "mentions", Check: checkMentions},
		{Name: "text", Check: func(t *Tree) []Violation { return checkText(t, localPaths) }},
	}
}

// Check applies the rules and returns their violations, ordered by rule, path and line.
func Check(t *Tree, rules []Rule) []Violation {
	var out []Violation
	for _, r := range rules {
		violations := r.Check(t)
		sort.SliceStable(violations, func(i, j int) bool {
			if violations[i].Path != violations[j].Path {
				return violations[i].Path < violations[j].Path
			}
			return violations[i].Line < violations[j].Line
		})
		out = append(out, violations...)
	}
	return out
}
