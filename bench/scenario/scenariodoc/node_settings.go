package scenariodoc

import (
	_ "embed"
	"strings"
)

// nodeSettingsTable is generated from the fields of server.Config, which reports must not import.
//
//go:embed node_settings.txt
var nodeSettingsTable string

// Role is the tag "role" of a node setting. server.Config explains the values.
type Role string

// The roles.
const (
	Tested    Role = "tested"
	Condition Role = "condition"
	Instance  Role = "instance"
)

// RoleOf returns the role of the node setting with a scenario key, such as "node.reads" or "quic_fec". It returns ""
// for any other key.
func RoleOf(key string) Role {
	// The section "node" also accepts the settings that have keys of their own.
	for _, name := range []string{key, strings.TrimPrefix(key, "node.")} {
		if _, row, found := strings.Cut(nodeSettingsTable, "\n"+name+" | "); found {
			role, _, _ := strings.Cut(row, " |")
			return Role(role)
		}
	}
	return ""
}

// nodeSettingsIn returns the node settings in a section of a scenario. Those in no section are the transports' tuning.
func nodeSettingsIn(section string) (entries []Entry) {
	for _, row := range rows(nodeSettingsTable) {
		own, _, nested := strings.Cut(row[0], ".")
		if own == section || (!nested && section == "") {
			entries = append(entries, Entry{Name: row[0], Unit: row[2], Default: row[3], Meaning: row[4]})
		}
	}
	return entries
}
