package server

import (
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log/slog"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

var update = flag.Bool("update", false, "rewrite the generated tables in docs/reference")

// checkGenerated compares the generated part of a reference page, which follows a marker line, with want.
func checkGenerated(t *testing.T, name, want string) {
	t.Helper()
	const marker = "<!-- The rest of this page is generated: go test ./server -run Page -update -->\n"
	path := "../docs/reference/" + name
	page, err := os.ReadFile(path)
	intro, got, found := strings.Cut(string(page), marker)
	switch {
	case err != nil || !found:
		t.Fatalf("%s: %v, want a page with the line %s", path, err, marker)
	case *update:
		if err := os.WriteFile(path, []byte(intro+marker+want), 0o644); err != nil {
			t.Fatal(err)
		}
	case got != want:
		t.Errorf("%s is out of date: run go test ./server -run %s -update", path, t.Name())
	}
}

// setting describes one key of the configuration file. It is parsed from the key's struct field and that field's
// comment.
type setting struct{ structName, field, key, kind, meaning, defaultValue string }

// sections are the structs of the configuration file, with the heading and the key prefix of each.
var sections = []struct{ structName, title, prefix string }{
	{"Config", "Node", ""}, {"Peer", "Peers", "peers.ID."}, {"RaftLimits", "Raft", "raft."},
	{"ClientLimits", "Client port", "client."},
}

// documentedSettings parses the settings from config.go. Each field's comment consists of the field's name, its
// meaning, and "Default: ..." or "Required...".
func documentedSettings(t *testing.T) (parsedSettings []setting) {
	file, err := parser.ParseFile(token.NewFileSet(), "config.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}

	structs := map[string]*ast.StructType{}
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.TypeSpec); ok {
			structs[spec.Name.Name], _ = spec.Type.(*ast.StructType)
		}
	}

	comment := regexp.MustCompile(`^(\w+) (?:is |are )?(.+) (?:Default: (.+)|(Required.*))\.$`)
	for _, section := range sections {
		for _, f := range structs[section.structName].Fields.List {
			if f.Tag == nil {
				continue
			}
			key, _, _ := strings.Cut(reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("yaml"), ",")
			field := f.Names[0].Name
			goType := types.ExprString(f.Type)
			if key == "-" || structs[goType] != nil {
				continue
			}
			m := comment.FindStringSubmatch(strings.Join(strings.Fields(f.Doc.Text()), " "))
			if m == nil || m[1] != field {
				t.Fatalf("%s.%s: want a comment that begins with the field name and ends with the default", section.structName,
					field)
			}
			parsedSettings = append(parsedSettings,
				setting{section.structName, field, section.prefix + key, settingType(field, goType),
					strings.ToUpper(m[2][:1]) + m[2][1:], m[3] + strings.Replace(m[4], "R", "r", 1)})
		}
	}
	return parsedSettings
}

// settingType returns the type of a setting as the reference page shows it.
func settingType(field, goType string) string {
	switch {
	case goType == "ByteLimit" || strings.Contains(field, "Bytes"):
		return "size"
	case goType == "time.Duration" || goType == "StallLimit":
		return "duration"
	case goType == "bool":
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

func TestNodeSettingsPage(t *testing.T) {
	allSettings := documentedSettings(t)
	var page strings.Builder
	var links []string
	for _, section := range sections {
		fmt.Fprintf(&page, "\n## %s\n\n| Key | Type | Default | Meaning |\n| --- | --- | --- | --- |\n", section.title)
		for _, s := range allSettings {
			if s.structName == section.structName {
				fmt.Fprintf(&page, "| `%s` | %s | %s | %s |\n", s.key, s.kind, s.defaultValue, s.meaning)
				links = append(links, "["+s.structName+"."+s.field+"]", "`"+s.key+"`")
			}
		}
	}
	text := strings.NewReplacer(links...).Replace(page.String())
	if link := regexp.MustCompile(`\[.*?\]`).FindString(text); link != "" {
		t.Errorf("a comment refers to %s, which is not a setting", link)
	}
	text = regexp.MustCompile(`raftmark (certs|ctl members \w+)|/st(atus|ages)`).ReplaceAllString(text, "`$0`")
	checkGenerated(t, "node-settings.md", text)
}

// Setting a key to its documented default changes nothing. Defaults that are described in words are not checked.
func TestDocumentedDefaults(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	effectiveSettings := func(c Config) []any {
		c.Logger = logger
		c = c.WithDefaults()
		o := c.replicaOptions().WithDefaults()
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

// optionalMetricsCollector is a collector for the metrics that a node exports only if it has a follower, TLS, FEC or a
// refused connection.
type optionalMetricsCollector struct{ nodeCollector }

func (optionalMetricsCollector) Collect(out chan<- prometheus.Metric) {
	oneCount := map[string]uint64{"any": 1}
	collectStatus(out, Status{
		Raft:             Raft{Peers: []raft.PeerStatus{{ID: 2}}},
		Identity:         &identity.Status{},
		PortCertificates: []PortCertificate{{Port: "client"}},
		Transport: &transport.Metrics{
			Handshakes: &identity.Handshakes{},
			Drops:      oneCount,
			Refusals:   oneCount,
			RefusedBy:  oneCount,
			FEC:        &transport.FECMetrics{},
		},
	})
}

func TestMetricsPage(t *testing.T) {
	optionalRegistry := prometheus.NewRegistry()
	optionalRegistry.MustRegister(optionalMetricsCollector{})
	rows := map[string]string{}
	for _, registry := range []*prometheus.Registry{newRegistry(startCluster(t, 1, nil)[1]), optionalRegistry} {
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range families {
			if !strings.HasPrefix(f.GetName(), "raftmark_") {
				continue
			}
			if f.GetHelp() == "" {
				t.Errorf("%s has no line in metricHelp", f.GetName())
			}
			labels := ""
			for _, l := range f.GetMetric()[0].GetLabel() {
				labels = strings.Replace(labels+"{"+l.GetName()+"}", "}{", ",", 1)
			}
			rows[f.GetName()] = fmt.Sprintf("| `%s%s` | %s | %s |\n",
				f.GetName(), labels, strings.ToLower(f.GetType().String()), f.GetHelp())
		}
	}

	for line := range strings.Lines(strings.TrimSpace(metricHelp)) {
		if name, _, _ := strings.Cut(line, " "); rows["raftmark_"+name] == "" {
			t.Errorf("metricHelp describes %s, which is not exported", name)
		}
	}

	page := "\n| Metric | Type | Meaning |\n| --- | --- | --- |\n"
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		page += rows[name]
	}
	checkGenerated(t, "metrics.md", page)
}
