package server

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log/slog"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// setting describes one key of the configuration file. It is parsed from the key's struct field and that field's
// comment.
type setting struct {
	structName, field, key string
	kind, role             string
	meaning, defaultValue  string
}

// sections are the structs of the configuration file, with the heading and the key prefix of each.
var sections = []struct{ structName, title, prefix string }{
	{"Config", "Node", ""}, {"Tuning", "Transport tuning", ""}, {"Peer", "Peers", "peers.ID."},
	{"RaftLimits", "Raft", "raft."}, {"ClientLimits", "Client port", "client."},
}

// settingComment matches the field's name, its meaning, and "Default: ..." or "Required...".
var settingComment = regexp.MustCompile(`^(\w+) (?:is |are )?(.+) (?:Default: (.+)|(Required.*))\.$`)

// settingStructs returns the struct types of the files that declare settings.
func settingStructs(t *testing.T) map[string]*ast.StructType {
	structs := map[string]*ast.StructType{}
	for _, name := range []string{"config.go", "../transport/transportkind/tuning.go"} {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok {
				structs[spec.Name.Name], _ = spec.Type.(*ast.StructType)
			}
		}
	}
	return structs
}

// documentedSettings returns all settings. It fails the test if one lacks its key, its documentation or its role.
func documentedSettings(t *testing.T) (all []setting) {
	structs := settingStructs(t)
	sectionRoles := map[string]string{} // by the name of the struct
	for _, section := range sections {
		for _, f := range structs[section.structName].Fields.List {
			if len(f.Names) > 0 && !f.Names[0].IsExported() {
				continue
			}
			goType := types.ExprString(f.Type)
			if f.Tag == nil {
				t.Fatalf("%s has a field %v of type %s without a yaml tag", section.structName, f.Names, goType)
			}

			// The settings of a section inherit its role.
			tag := reflect.StructTag(strings.Trim(f.Tag.Value, "`"))
			role := cmp.Or(tag.Get("role"), sectionRoles[section.structName])
			element := goType[strings.LastIndexAny(goType, ".]")+1:]
			if structs[element] != nil {
				sectionRoles[element] = role
			}

			key, _, _ := strings.Cut(tag.Get("yaml"), ",")
			if key == "-" || key == "" || structs[goType] != nil {
				continue
			}
			field := f.Names[0].Name
			if !slices.Contains([]string{"tested", "condition", "instance"}, role) {
				t.Fatalf("%s.%s: got the role %q, want a tag role with tested, condition or instance",
					section.structName, field, role)
			}
			m := settingComment.FindStringSubmatch(strings.Join(strings.Fields(f.Doc.Text()), " "))
			if m == nil || m[1] != field {
				t.Fatalf("%s.%s: want a comment that begins with the field name and ends with the default",
					section.structName, field)
			}

			meaning := strings.ToUpper(m[2][:1]) + m[2][1:]
			if names := tag.Get("only"); names != "" {
				meaning += " It needs the transport " + transportkind.Names(strings.Split(names, ",")).Or() + "."
			}
			all = append(all, setting{
				structName:   section.structName,
				field:        field,
				key:          section.prefix + key,
				kind:         settingType(field, goType),
				role:         role,
				meaning:      meaning,
				defaultValue: m[3] + strings.Replace(m[4], "R", "r", 1),
			})
		}
	}
	return all
}

// settingType returns the type of a setting as the reference page shows it.
func settingType(field, goType string) string {
	switch {
	case goType == "ByteLimit" || strings.Contains(field, "Bytes"):
		return "size"
	case goType == "time.Duration" || goType == "StallLimit":
		return "duration"
	case goType == "bool" || goType == "*bool":
		return "boolean"
	case strings.HasPrefix(goType, "[]"):
		return "list"
	case strings.HasPrefix(goType, "map["):
		return "map"
	case strings.Contains(goType, "int") || goType == "raft.NodeID":
		return "integer"
	}
	return "string"
}

// withKeys replaces the links to fields in text by the keys of their settings.
func withKeys(t *testing.T, all []setting, text string) string {
	var links []string
	for _, s := range all {
		links = append(links, "["+s.structName+"."+s.field+"]", "`"+s.key+"`")
	}

	text = strings.NewReplacer(links...).Replace(text)
	if link := regexp.MustCompile(`\[.*?\]`).FindString(text); link != "" {
		t.Errorf("a comment refers to %s, which is not a setting", link)
	}
	return regexp.MustCompile(`raftmark (certs|ctl members \w+)|/st(atus|ages)`).ReplaceAllString(text, "`$0`")
}

func TestNodeSettingsPage(t *testing.T) {
	all := documentedSettings(t)
	var page strings.Builder
	for _, section := range sections {
		fmt.Fprintf(&page, "\n## %s\n\n| Key | Type | Default | Meaning |\n| --- | --- | --- | --- |\n", section.title)
		for _, s := range all {
			if s.structName == section.structName {
				fmt.Fprintf(&page, "| `%s` | %s | %s | %s |\n", s.key, s.kind, s.defaultValue, s.meaning)
			}
		}
	}
	checkGenerated(t, "node-settings.md", withKeys(t, all, page.String()))

	const tablePath = "../bench/scenario/scenariodoc/node_settings.txt"
	want := scenarioTable(t, all)
	if *update {
		if err := os.WriteFile(tablePath, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(tablePath); err != nil || string(got) != want {
		t.Errorf("%s is out of date (error %v): run go test ./server -run %s -update", tablePath, err, t.Name())
	}
}

// scenarioTable lists the role of each setting under its key in a scenario. It also describes the settings that are
// outside of a scenario's section "node".
func scenarioTable(t *testing.T, all []setting) string {
	var table strings.Builder
	table.WriteString("key | role | unit | default | meaning (generated: go test ./server -run Page -update)\n")
	for _, s := range all {
		switch s.structName {
		case "Peer":
		case "Tuning", "RaftLimits":
			unit := strings.Replace(s.kind, "string", "text", 1) // as in keys.txt
			fmt.Fprintf(&table, "%s | %s | %s | %s | %s\n", s.key, s.role, unit, s.defaultValue, s.meaning)
		default:
			fmt.Fprintf(&table, "node.%s | %s |\n", s.key, s.role)
		}
	}
	return strings.ReplaceAll(withKeys(t, all, table.String()), "`election_min`", "`election.min`")
}

// Setting a key to its documented default changes nothing. Defaults that are described in words are not checked.
func TestDocumentedDefaults(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	effectiveSettings := func(c Config) []any {
		c.Logger = logger
		c = c.WithDefaults()
		o := c.replicaOptions().WithDefaults()
		c.Tuning = c.transportOptions().WithDefaults().Tuning
		c.Raft = RaftLimits{} // the Raft defaults are compared through the replica options
		return []any{c, o.Core.WithDefaults(), o.SnapshotLogBytes, o.SnapshotLogEntries, o.SnapshotKeepEntries}
	}

	for _, s := range documentedSettings(t) {
		if s.structName == "Peer" || s.defaultValue == "required" || strings.Contains(s.defaultValue, " ") {
			continue
		}
		var c Config
		if err := settings.Set(&c, s.key, s.defaultValue, false); err != nil {
			t.Errorf("%s: %v", s.key, err)
		} else if !reflect.DeepEqual(effectiveSettings(c), effectiveSettings(Config{})) {
			t.Errorf("%s: the actual default differs from the documented default %s", s.key, s.defaultValue)
		}
	}
}

func TestEverySizeAcceptsAUnit(t *testing.T) {
	for _, s := range documentedSettings(t) {
		if s.kind != "size" {
			continue
		}
		inFile := strings.Replace(s.key, ".", ":\n  ", 1) + ": "

		var want, set Config
		parsed, err := ParseConfig([]byte(inFile + "1.5MiB"))
		err = errors.Join(err, settings.Set(&want, s.key, "1572864", false), settings.Set(&set, s.key, "1.5MiB", false))
		if err != nil || !reflect.DeepEqual(set, want) || !reflect.DeepEqual(parsed, want) {
			t.Errorf("%s: 1.5MiB differs from 1572864 (error %v)", s.key, err)
		}

		for _, bad := range []string{"8 miles", "0.5B", "99999999999GiB"} {
			if _, err := ParseConfig([]byte(inFile + bad)); err == nil || settings.Set(&set, s.key, bad, false) == nil {
				t.Errorf("%s: %s was accepted", s.key, bad)
			}
		}
	}
}
