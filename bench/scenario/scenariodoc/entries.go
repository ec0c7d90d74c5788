package scenariodoc

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/choice"
)

//go:embed keys.txt
var keysTable string

//go:embed axes.txt
var axesTable string

// Entry describes a key of a scenario file, or an axis (a setting that a benchmark can vary).
type Entry struct {
	Name    string
	Key     string // for an axis that sets exactly one key, that key; otherwise empty
	Unit    string
	Default string // empty for a section
	Meaning string
}

// Keys returns the keys of a scenario file. The sections "links" and "client_link" also accept the keys of "link".
func Keys() []Entry {
	var keys []Entry
	for _, row := range rows(keysTable) {
		keys = append(keys, Entry{Name: row[0], Unit: row[1], Default: row[2], Meaning: row[3]})
		switch row[0] {
		case "transport":
			keys = append(keys, nodeSettingsIn("")...)
		case "raft":
			keys = append(keys, nodeSettingsIn("raft")...)
		}
	}
	return keys
}

// Axes returns the axes, the most common ones first. An axis inherits any missing fields from the key that it sets.
func Axes() []Entry {
	var axes []Entry
	keys := Keys()
	for _, row := range rows(axesTable) {
		key := Find(keys, row[1])
		axes = append(axes, Entry{
			Name:    row[0],
			Key:     row[1],
			Unit:    cmp.Or(row[2], key.Unit),
			Default: cmp.Or(row[3], key.Default),
			Meaning: cmp.Or(row[4], key.Meaning),
		})
	}

	for _, tuning := range nodeSettingsIn("") {
		tuning.Key = tuning.Name
		axes = slices.Insert(axes, len(axes)-1, tuning) // node.KEY stays last
	}
	return axes
}

// Find returns the entry with a name, or the zero Entry.
func Find(entries []Entry, name string) Entry {
	if i := slices.IndexFunc(entries, func(e Entry) bool { return e.Name == name }); i >= 0 {
		return entries[i]
	}
	return Entry{}
}

// rows splits a table into cells. It skips the header.
func rows(table string) (all [][5]string) {
	for line := range strings.Lines(table) {
		var row [5]string
		for i, cell := range strings.SplitN(line, "|", len(row)) {
			row[i] = strings.TrimSpace(cell)
		}
		all = append(all, row)
	}
	return all[1:]
}

// NearestAxis returns the axis that a mistyped name most likely means, or "" if none is close.
func NearestAxis(name string) string {
	name = strings.ToLower(name)
	if strings.HasPrefix(name, "election_timeout") { // edit distance would wrongly suggest adaptive_timeout
		return "election"
	}

	var names []string
	for _, axis := range Axes() { // the more common axis wins a tie
		names = append(names, axis.Name)
	}
	return choice.Nearest(name, names)
}
