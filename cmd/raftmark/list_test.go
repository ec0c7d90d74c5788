package main

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// Within a section, the descriptions are aligned, regardless of the length of the names.
func TestListIsAligned(t *testing.T) {
	race.SkipSequential(t)
	column := 0
	for line := range strings.Lines(wantRun(t, 0, "snapshot-catch-up", "list", "all")) {
		if strings.HasPrefix(line, "      ") { // a continuation line that explains a key
			continue
		}
		_, description, isRow := strings.Cut(strings.TrimPrefix(line, "  "), " ")
		if !isRow || !strings.HasPrefix(line, "  ") {
			column = 0
			continue
		}
		descriptionColumn := len(line) - len(strings.TrimLeft(description, " "))
		if column != 0 && descriptionColumn != column {
			t.Errorf("%q begins at column %d, want %d", description, descriptionColumn, column)
		}
		column = descriptionColumn
	}
}

func TestListShowsMainScenariosInGroups(t *testing.T) {
	race.SkipSequential(t)
	text := wantRun(t, 0, "raftmark list --all", "list")
	scenarioCount := 0
	for _, group := range questions() {
		_, section, _ := strings.Cut(text, "\n"+group.text)
		section, _, _ = strings.Cut(section, "\n\n")
		for _, name := range group.scenarios {
			scenarioCount++
			if !strings.Contains(section, "\n  "+name+"  ") {
				t.Errorf("%s is missing under %q in\n%s", name, group.text, text)
			}
		}
	}

	if scenarioCount > 14 || strings.Contains(text, "tracing-cost") {
		t.Errorf("want at most 14 main scenarios, without specialized ones such as tracing-cost; got\n%s", text)
	}
	for line := range strings.SplitSeq(text, "\n") {
		if utf8.RuneCountInString(line) > listWidth {
			t.Errorf("line %q is wider than %d columns", line, listWidth)
		}
	}
}

// list --all shows each scenario on a line of its own, starting with the introductory scenarios. It also names the
// other topics that can be listed.
func TestListAllShowsOneLinePerScenario(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	lines := strings.Split(wantRun(t, 0, "raftmark list TOPIC", "list", "--all"), "\n")
	scenarios, err := bench.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	if len(lines) > len(scenarios)+7 {
		t.Errorf("got %d lines for %d scenarios, want one line per scenario and at most 7 other lines", len(lines),
			len(scenarios))
	}

	for _, s := range scenarios {
		if !strings.Contains(strings.Join(lines, "\n"), "\n  "+s.Name+" ") {
			t.Errorf("scenario %s is not listed", s.Name)
		}
	}

	for i, want := range []string{"  quick ", "  standard ", "  overview "} {
		if !strings.HasPrefix(lines[i+1], want) {
			t.Errorf("got line %q, want a line that starts with %q", lines[i+1], want)
		}
	}

	for _, line := range lines {
		if utf8.RuneCountInString(line) > listWidth {
			t.Errorf("line %q is wider than %d columns", line, listWidth)
		}
	}
}

func TestListShowsOneTopic(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	if faults := wantRun(t, 0, "leader-kill", "list", "faults"); strings.Contains(faults, "pebble") {
		t.Errorf("got output %q, want it to list only faults", faults)
	}
	wantRun(t, 2, `unknown topic "fault": want scenarios, faults,`, "list", "fault")
	wantRun(t, 0, "on or off, default on\n      Whether an AppendEntries", "list", "axes")
	wantRun(t, 0, "duration, default 500ms\n      Minimum fault-free time", "list", "keys")
}

// A script that reads the output of an earlier release finds the same heading and first rows, and one name per line.
func TestListSystemsAppendsTheBuiltinSystemFiles(t *testing.T) {
	race.SkipSequential(t)
	heading, rows, _ := strings.Cut(wantRun(t, 0, "NATS JetStream", "list", "systems"), "\n")

	var got []string
	for line := range strings.Lines(rows) {
		got = append(got, strings.Fields(line)[0])
	}

	others := slices.DeleteFunc(systemfile.Builtin(), func(name string) bool { return name == "raftmark" })
	want := append([]string{"raftmark", "floor"}, others...)
	if heading != "systems" || !slices.Equal(got, want) {
		t.Errorf("got the heading %q and the systems %q, want \"systems\" and %q", heading, got, want)
	}
}

func TestListedScenarioRoundTrips(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	scenarios, err := bench.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range scenarios {
		got, err := scenario.Parse("mine.yaml", []byte(wantRun(t, 0, "name:", "list", "scenarios", want.Name)))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("parsing the listed scenario: got %+v (error %v), want %+v", got, err, want)
		}
	}
	wantRun(t, 2, `unknown scenario "../quick"`, "list", "scenarios", "../quick")
	wantRun(t, 2, "without a scenario file", "list", "scenarios", "elections")
	wantRun(t, 2, "unexpected argument", "list", "faults", "quick")
}
