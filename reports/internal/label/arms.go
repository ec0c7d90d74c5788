package label

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
)

// Arms holds the labels of the arms of one result.
type Arms struct {
	// Axis is the header of the table column that lists the arms. It is the name of the only varying axis, or else "arm".
	Axis string

	labels map[string]string // keyed by arm name
}

// setting is a key=value pair in an arm's name.
type setting struct{ key, value string }

// Of derives display labels from the arm names of one result.
func Of(names []string) Arms {
	named := Arms{Axis: "arm", labels: map[string]string{}}
	all := make([][]setting, len(names))
	for i, name := range names {
		all[i] = settings(name)
		if all[i] == nil || !sameKeys(all[0], all[i]) {
			return named
		}
	}

	differ := differing(all)
	if len(differ) == 1 {
		named.Axis = Axis(all[0][differ[0]].key)
	}

	taken := map[string]bool{}
	for i, name := range names {
		var parts []string
		for _, at := range differ {
			parts = append(parts, all[i][at].words(shared(all, differ, at)))
		}
		text := strings.Join(parts, ", ")
		if text == "" || taken[text] {
			return Arms{Axis: "arm"}
		}
		taken[text], named.labels[name] = true, text
	}

	return named
}

// Of returns the label of an arm, or its name if it has no label.
func (a Arms) Of(name string) string {
	if text, ok := a.labels[name]; ok {
		return text
	}
	return name
}

// Rename changes the label of an arm.
func (a *Arms) Rename(name, text string) {
	if a.labels == nil {
		a.labels = map[string]string{}
	}
	a.labels[name] = text
}

// Names returns a map from labels to arm names.
func (a Arms) Names() map[string]string {
	names := map[string]string{}
	for name, text := range a.labels {
		names[text] = name
	}
	return names
}

// settings parses an arm's name. It returns nil if the name is not a list of settings.
func settings(name string) []setting {
	var all []setting
	for part := range strings.SplitSeq(name, ",") {
		key, value, ok := strings.Cut(part, "=")
		if !ok || key == "" || value == "" {
			return nil
		}
		all = append(all, setting{key, value})
	}
	return all
}

func sameKeys(a, b []setting) bool {
	return slices.EqualFunc(a, b, func(x, y setting) bool { return x.key == y.key })
}

// differing returns the indexes of the settings in which the arms differ, or all indexes for a single arm.
func differing(all [][]setting) []int {
	var places []int
	if len(all) == 0 {
		return nil
	}
	for at := range all[0] {
		if len(all) == 1 || slices.ContainsFunc(all, func(s []setting) bool { return s[at] != all[0][at] }) {
			places = append(places, at)
		}
	}
	return places
}

// shared reports whether a value of the given axis also occurs on another axis, which makes the value ambiguous.
func shared(all [][]setting, differ []int, at int) bool {
	for _, other := range differ {
		for _, x := range all {
			if other != at && slices.ContainsFunc(all, func(y []setting) bool { return x[at].value == y[other].value }) {
				return true
			}
		}
	}
	return false
}

// axisWords holds the display names of axes whose key is unclear.
func axisWords() map[string]string {
	return map[string]string{
		"inflight_messages_max": "messages in flight",
		"message_entries_max":   "entries per message",
	}
}

// counted returns the singular and plural nouns for the axes whose values are counts.
func counted() map[string][2]string {
	return map[string][2]string{
		"backlog_entries":       {"entry", "entries"},
		"inflight_messages_max": {"message", "messages"},
		"keys":                  {"key", "keys"},
		"message_entries_max":   {"entry", "entries"},
		"nodes":                 {"node", "nodes"},
	}
}

// places returns the words that precede the name of a region, for the axes whose values are regions.
func places() map[string]string {
	return map[string]string{"leader": "leader in", "lost_region": "loss of"}
}

func isNumber(value string) bool { return value[0] >= '0' && value[0] <= '9' }

// Axis returns the display name of an axis.
func Axis(key string) string {
	if words, ok := axisWords()[key]; ok {
		return words
	}
	return strings.ReplaceAll(strings.ReplaceAll(key, "_", " "), ".", " ")
}

// words formats a setting for a label: a self-explanatory value alone ("tcp"), a count with its noun ("3 nodes"), and
// any other or ambiguous value with its axis name ("sync delay 1ms").
func (s setting) words(ambiguous bool) string {
	if nouns, ok := counted()[s.key]; ok {
		if s.value == "1" {
			return "1 " + nouns[0]
		}
		return s.value + " " + nouns[1]
	}
	if preposition, ok := places()[s.key]; ok && !isNumber(s.value) {
		return preposition + " " + s.value
	}
	if s.key == "stack" { // format.Words would capitalize "quic", but not "tls/vegas"
		s.value = format.Stack(s.value)
	}
	if ambiguous || !isName(s.value) {
		return Axis(s.key) + " " + s.value
	}
	return s.value
}

// isName reports whether a value is self-explanatory without its axis name.
func isName(value string) bool {
	switch value {
	case "true", "false", "on", "off", "yes", "no", "none":
		return false
	}
	first := value[0] | 0x20 // lower case
	return first >= 'a' && first <= 'z'
}
