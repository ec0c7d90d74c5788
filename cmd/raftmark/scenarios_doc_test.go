package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// TestScenariosPage checks the generated tables of docs/reference/scenarios.md. -update rewrites them.
func TestScenariosPage(t *testing.T) {
	race.SkipSequential(t)
	checkGeneratedTables(t, "reference/scenarios.md", map[string]string{
		"scenarios":    scenarioTable(t),
		"keys":         keyTable(),
		"axes":         axisTable(),
		"combinations": combinationTable(t),
	})
}

// checkGeneratedTables compares the tables on a page in docs/ with the generated ones. For each key NAME in tables, the
// page has a table between the markers <!-- NAME --> and <!-- /NAME -->. -update rewrites the page.
func checkGeneratedTables(t *testing.T, name string, tables map[string]string) {
	t.Helper()
	page := filepath.Join(repoRoot, "docs", name)
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}

	text := string(data)
	for marker, table := range tables {
		begin := "<!-- " + marker + " -->\n"
		end := "<!-- /" + marker + " -->"
		head, rest, foundBegin := strings.Cut(text, begin)
		currentTable, tail, foundEnd := strings.Cut(rest, end)
		if !foundBegin || !foundEnd {
			t.Fatalf("the page lacks the markers %s and %s", begin, end)
		}
		if currentTable != table && !*update {
			t.Errorf("the table of %s in docs/%s is out of date: go test ./cmd/raftmark -run %s -update",
				marker, name, t.Name())
		}
		text = head + begin + table + end + tail
	}

	if *update {
		if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// scenarioTable describes the main scenarios, and links the files of the others.
func scenarioTable(t *testing.T) string {
	t.Helper()
	scenarios, err := bench.Builtin()
	if err != nil {
		t.Fatal(err)
	}

	var b strings.Builder
	b.WriteString("| scenario | duration | description |\n| --- | --- | --- |\n")
	var others []string
	for _, s := range scenarios {
		link := fmt.Sprintf("[`%s`](../../bench/scenarios/%[1]s.yaml)", s.Name)
		if slices.ContainsFunc(questions(), func(q question) bool { return slices.Contains(q.scenarios, s.Name) }) {
			fmt.Fprintf(&b, "| %s | %s | %s |\n", link, about(s.Planned()), s.Description)
		} else {
			others = append(others, link)
		}
	}

	fmt.Fprintf(&b, "\n`raftmark list scenarios` also describes %s and [`%s`](../explanation/elections.md).\n",
		strings.Join(others, ", "), bench.ElectionsName)
	return b.String()
}

// combinationTable lists the rules of package applies, and checks that their flags and parts exist.
func combinationTable(t *testing.T) string {
	t.Helper()
	flags := newBenchCommand().Flags()
	list := func(features []string) string {
		var cells []string
		for _, feature := range features {
			if name, ok := strings.CutPrefix(feature, "--"); ok && flags.Lookup(strings.Fields(name)[0]) == nil {
				t.Errorf("%s is not a flag of bench", feature)
			}
			if name, ok := strings.CutPrefix(feature, applies.Part("")); ok && !slices.Contains(overview.Parts(), name) {
				t.Errorf("%s is not in the overview", feature)
			}
			feature, _, _ = strings.Cut(feature, " (")
			for _, prefix := range []string{applies.Part(""), applies.Section(""), "placement "} {
				if name, ok := strings.CutPrefix(feature, prefix); ok {
					feature = "`" + name + "`"
				}
			}
			cells = append(cells, feature)
		}
		return strings.Join(cells, ", ")
	}

	effects := []string{
		applies.Refused: "error",
		applies.Noted:   "note",
		applies.Omitted: "the overview omits the part",
		applies.Skipped: "that part of the overview ignores it",
	}

	const flagPattern = `-L( transport=\S+)?|--[a-z][a-z-]*( 10m| A,B| slices)?`
	var b strings.Builder
	b.WriteString("| subject | condition | effect | reason |\n| --- | --- | --- | --- |\n")
	for _, r := range applies.Rules() {
		subjects := list(r.Subjects)
		condition := "with " + list(r.With)
		why := r.Why
		if r.AllFlagsBut {
			subjects = "all flags but " + subjects
		}
		if len(r.With) == 0 {
			condition = "without " + list(r.Without)
		}
		if r.Effect == applies.Omitted {
			_, why, _ = strings.Cut(strings.TrimSuffix(why, "."), "because ")
			why = strings.TrimPrefix(why, "of `--no-faults`")
		}
		row := fmt.Sprintf("| %s | %s | %s | %s |\n", subjects, condition, effects[r.Effect], why)
		b.WriteString(regexp.MustCompile(flagPattern).ReplaceAllString(row, "`$0`"))
	}
	return b.String()
}

// nodeSettingKeys are the scenario keys that the node settings of the same names describe in full.
var nodeSettingKeys = append(transportkind.TuningKeys(), "disk_stall_max")

func keyTable() string {
	var b strings.Builder
	b.WriteString("| key | default | meaning |\n| --- | --- | --- |\n")
	for _, e := range scenariodoc.Keys() {
		if e.Name == "raft" {
			e.Meaning += " The keys are those of the [node settings](node-settings.md#raft)."
		}
		if slices.Contains(nodeSettingKeys, e.Name) {
			e.Meaning = "See the [node settings](node-settings.md)."
		}
		if !strings.HasPrefix(e.Name, "raft.") {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", e.Name, defaultCell(e.Default, e.Unit), e.Meaning)
		}
	}
	return b.String()
}

// showsUnit matches the defaults that need no unit: numbers, lists of numbers and switches.
var showsUnit = regexp.MustCompile(`^(\[?\d[^ ]*(, .*)?|true|false|on|auto)$`)

// defaultCell returns the default of a key or an axis, followed by the unit if the default does not show it.
func defaultCell(value, unit string) string {
	if slices.Contains([]string{"choice", "text", "varies"}, unit) || showsUnit.MatchString(value) {
		return value
	}
	return strings.TrimSpace(value + " (" + unit + ")")
}

// axisTable returns a table of the axes (settings that a benchmark can vary) that have their own description. The other
// axes only set a scenario key, and are listed below the table.
func axisTable() string {
	var b strings.Builder
	var keyAxes, shortAxes []string
	b.WriteString("| axis | default | meaning |\n| --- | --- | --- |\n")
	for _, e := range scenariodoc.Axes() {
		switch {
		case e.Meaning != scenariodoc.Find(scenariodoc.Keys(), e.Key).Meaning:
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", e.Name, defaultCell(e.Default, e.Unit), e.Meaning)
		case e.Name == e.Key:
			keyAxes = append(keyAxes, "`"+e.Name+"`")
		case strings.HasSuffix(e.Key, "."+e.Name):
			shortAxes = append(shortAxes, "`"+e.Key+"`")
		default:
			keyAxes = append(keyAxes, fmt.Sprintf("`%s` (`%s`)", e.Name, e.Key))
		}
	}
	return b.String() + "\nThe other axes each set one [key](#keys): " + strings.Join(keyAxes, ", ") + ".\n" +
		"\nFor these keys, the axis omits the section, as in `-L rate=500/s`: " +
		strings.Join(shortAxes, ", ") + ".\n"
}
