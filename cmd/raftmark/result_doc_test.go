package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestResultFormatPage checks docs/reference/result-format.md against the declarations and comments in package
// bench/result. -update rewrites the page's generated tables.
func TestResultFormatPage(t *testing.T) {
	s := readResultSource(t, "bench/result")
	var csvRowStructs []string
	for _, name := range s.structNames {
		if slices.ContainsFunc(s.structs[name].Fields.List, func(f *ast.Field) bool { return tagOf(f, "csv") != "" }) {
			csvRowStructs = append(csvRowStructs, name)
		}
	}

	versions := fmt.Sprintf("| file | version | stored in |\n| --- | --- | --- |\n"+
		"| `summary.json` | `%s` | `schema` |\n| `manifest.json` | `%s` | `schema` |\n"+
		"| `elections.json` | `%s` | `schema` |\n| CSV files | `%s` | `csv_version` of `manifest.json` |\n"+
		"| client histories | `%s` | the first line |\n",
		s.constants["SummarySchema"], s.constants["ManifestSchema"], s.constants["ElectionsSchema"],
		s.constants["csvVersion"], readResultSource(t, "bench/check").constants["fileSchema"])

	tables := map[string]string{
		"versions": versions,
		"summary":  s.table("Summary"),
		"manifest": s.table("Manifest"),
		"records":  s.table(append(csvRowStructs, "Event")...),
	}

	s.table("Elections") // adds the objects of elections.json to goDocStructs
	for _, name := range s.goDocStructs {
		if !ast.IsExported(name) || s.docs[name] == "" {
			t.Errorf("neither the page nor go doc describes the keys of %s: export it and add a doc comment", name)
		}
	}

	tables["other objects"] = strings.Join(slices.Sorted(slices.Values(s.goDocStructs)), ", ") + ".\n"
	checkGeneratedTables(t, "reference/result-format.md", tables)
	page, err := os.ReadFile(filepath.Join(repoRoot, "docs", "reference", "result-format.md"))
	if err != nil {
		t.Fatal(err)
	}

	introduction, _, _ := strings.Cut(string(page), "<!--")
	for name, value := range s.constants {
		if ast.IsExported(name) && strings.HasSuffix(name, "File") && !strings.Contains(introduction, value+"`") {
			t.Errorf("the table of files lacks %s", value)
		}
	}
}

// resultSource holds the declarations parsed from a package's source files.
type resultSource struct {
	structNames      []string // the struct names, in order of declaration
	structs          map[string]*ast.StructType
	docs             map[string]string
	constants        map[string]string
	keys             map[string]string // JSON or CSV keys, indexed by field name and by "Type.Field"
	describedStructs map[string]bool   // the structs that are already in a table or in goDocStructs
	goDocStructs     []string          // the structs that the page only names
}

func readResultSource(t *testing.T, dir string) *resultSource {
	t.Helper()
	s := &resultSource{
		structs:          map[string]*ast.StructType{},
		docs:             map[string]string{},
		constants:        map[string]string{},
		keys:             map[string]string{},
		describedStructs: map[string]bool{},
	}

	paths, _ := filepath.Glob(filepath.Join(repoRoot, dir, "*.go")) // the pattern is valid
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if decl, ok := decl.(*ast.GenDecl); ok {
				s.add(decl)
			}
		}
	}
	return s
}

// add records the constants and struct types that decl declares.
func (s *resultSource) add(decl *ast.GenDecl) {
	for _, spec := range decl.Specs {
		switch spec := spec.(type) {
		case *ast.ValueSpec:
			if len(spec.Values) == 1 {
				s.constants[spec.Names[0].Name] = strings.Trim(types.ExprString(spec.Values[0]), `"`)
			}
		case *ast.TypeSpec:
			fields, ok := spec.Type.(*ast.StructType)
			if !ok {
				continue
			}
			name := spec.Name.Name
			s.structNames, s.structs[name], s.docs[name] = append(s.structNames, name), fields, decl.Doc.Text()
			for _, f := range fields.Fields.List {
				if key := keyOf(f); key != "" {
					s.keys[f.Names[0].Name], s.keys[name+"."+f.Names[0].Name] = key, key
				}
			}
		}
	}
}

// tagOf returns the key in the struct tag of f for the given format, such as "json".
func tagOf(f *ast.Field, format string) string {
	if f.Tag == nil {
		return ""
	}
	key, _, _ := strings.Cut(reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get(format), ",")
	return strings.TrimPrefix(key, "-")
}

func keyOf(f *ast.Field) string { return cmp.Or(tagOf(f, "json"), tagOf(f, "csv")) }

// tabulatedStructs matches the JSON objects that scripts commonly read. The page describes these and the record files,
// and refers to go doc for the other objects.
var tabulatedStructs = regexp.MustCompile(
	`^(Summary|Arm|Finding|Quantiles|Median|Steady|ClosedPoint|Saturation|FaultSummary|Safety|Manifest)$`)

// keysOnlyStructs matches the records for which the page lists the columns without descriptions.
var keysOnlyStructs = regexp.MustCompile(`^(Exchange|Election|Stage|Follower|LogChain|SaturationRow)`)

// obviousKeys matches the keys that need no description, because their names, the conventions or findings.md explain
// them.
var obviousKeys = regexp.MustCompile(`^(Quantiles\..*|Steady\.(ok|failed|unknown|shed|.*_per_s|.*_us)|` +
	`.*\.(arm|schema|proposers|latency_debt_op_s)|FaultSummary\.kind|Manifest\.(name|version)|` +
	`Finding\.(code|severity|values)|Arm\.validity|ClosedPoint\.p99_us|Median\.median|` +
	`Sat\w+\.(offered_per_s|slo_p99_us)|Trial\.(outage|leaderless)_ms)$`)

// commentReplacer removes or rewrites the parts of doc comments that concern only Go programmers.
var commentReplacer = strings.NewReplacer(" It is never nil in a result from Open.", "", "nil (null in JSON)", "null",
	"the enclosing field's name", "the enclosing key", "Summary.Findings", "`findings`", " (float64)", "",
	"; see [StageParts]", "",
	"; see PhaseNames", " ([phases](faults.md#how-an-outage-is-measured))", "From and To", "`from` and `to`",
	"ReadP50Us and the following", "this and the other `read_` and `write_`",
	"PeakMemoryBytes and DiskBytes are", "this and `disk_bytes` are", " It is empty in older results.", "")

// table returns a Markdown table of the given structs and their nested structs. It omits structs that an earlier table
// describes, and adds the specialized ones to goDocStructs instead.
func (s *resultSource) table(queue ...string) string {
	var b strings.Builder
	b.WriteString("| key | meaning |\n| --- | --- |\n")
	for ; len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		if s.describedStructs[name] {
			continue
		}

		s.describedStructs[name] = true
		title := cmp.Or(regexp.MustCompile(`(?:row|line) of ([\w./-]+):`).FindString(s.docs[name]), "of "+name+":")
		_, title, _ = strings.Cut(strings.TrimSuffix(title, ":"), "of ")
		title = strings.Replace(title, "summaryRow", "summary.csv", 1)
		var keysWithoutDescription, rows []string

		for _, f := range s.structs[name].Fields.List {
			key := "`" + keyOf(f) + "`"
			text := f.Doc.Text() + f.Comment.Text()
			goType := strings.TrimPrefix(types.ExprString(f.Type), "*")
			elementType := goType[strings.LastIndexAny(goType, "]*")+1:]
			if s.structs[elementType] != nil && (f.Names == nil || keyOf(f) != "") {
				queue = append(queue, elementType)
				key += " (" + strings.NewReplacer("[]", "list of ", "map[string]", "map of ").Replace(goType) + ")"
			}

			switch {
			case f.Names == nil:
				keysWithoutDescription = append(keysWithoutDescription, "the keys of "+elementType)
			case keyOf(f) == "":
			// Go doc describes the keys that hold a specialized object, except for a fault's no_failover.
			case s.structs[elementType] != nil && !tabulatedStructs.MatchString(elementType) && name != "FaultSummary",
				text == "" || keysOnlyStructs.MatchString(name) || obviousKeys.MatchString(name+"."+keyOf(f)):
				keysWithoutDescription = append(keysWithoutDescription, key)
			default:
				rows = append(rows, fmt.Sprintf("| %s | %s |\n", key, s.commentToCell(name, f.Names[0].Name, text)))
			}
		}

		if title == name && !tabulatedStructs.MatchString(name) {
			s.goDocStructs = append(s.goDocStructs, name)
			continue
		}

		description := "*" + s.commentToCell(name, name, s.docs[name]) + "*"
		if len(rows) == 0 {
			description += " Keys: " + strings.Join(keysWithoutDescription, ", ")
		} else if len(keysWithoutDescription) > 0 {
			rows = append(rows, "| other keys | "+strings.Join(keysWithoutDescription, ", ")+" |\n")
		}
		fmt.Fprintf(&b, "| **%s** | %s |\n%s", title, description, strings.Join(rows, ""))
	}
	return b.String()
}

// commentToCell converts a doc comment into a table cell. subject is the documented name: structName or one of its
// fields. The conversion drops the leading Go name, and replaces field names with their JSON or CSV keys.
func (s *resultSource) commentToCell(structName, subject, comment string) string {
	text := regexp.MustCompile(`^`+subject+` (is a (row|line) of \S+ |(is|holds|has|lists|describes|summarizes) )?`).
		ReplaceAllString(commentReplacer.Replace(tableCell(comment)), "")
	// A capitalized word is a field name if it has inner capitals, or if it does not begin a sentence.
	return regexp.MustCompile(`(\. |\.)?\b[A-Z]\w*`).ReplaceAllStringFunc(text, func(match string) string {
		word := strings.TrimLeft(match, ". ")
		prefix := strings.TrimSuffix(match, word)
		key := s.keys[structName+"."+word]
		switch hasInnerCapital := word[1:] != strings.ToLower(word[1:]); {
		case word == "CSV" || word == "CPUs":
			key = ""
		case hasInnerCapital && s.structs[word] == nil && word != strings.ToUpper(word):
			key = cmp.Or(key, s.keys[word], s.constants[word])
		case prefix != "" || s.structs[word] != nil:
			key = ""
		}
		if key == "" {
			return match
		}
		return prefix + "`" + key + "`"
	})
}
