package contract

import (
	"embed"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

//go:embed testdata/*.txt
var lists embed.FS

const retiredFile = "testdata/retired.txt"

// lines returns the lines of a list, without comments.
func lines(t testing.TB, dir fs.FS, file string) []string {
	t.Helper()
	text, err := fs.ReadFile(dir, file)
	must(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return line == "" || line[0] == '#'
	})
}

// released maps each recorded line to its release.
func released(t testing.TB, dir fs.FS) map[string]string {
	t.Helper()
	all := map[string]string{}
	files, _ := fs.Glob(dir, "testdata/*.txt") // the pattern is valid
	for _, file := range files {
		if file == retiredFile {
			continue
		}
		for _, line := range lines(t, dir, file) {
			all[line] = strings.TrimSuffix(path.Base(file), ".txt")
		}
	}
	return all
}

func wholeLine(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile("^(?:" + strings.Join(patterns, "|") + ")$")
}

// Check reports each name of a subject that a release produced, and that is neither among the given names nor retired.
func Check(t testing.TB, subject string, names ...[]string) {
	t.Helper()
	now := slices.Concat(names...)
	all := released(t, lists)
	retired := wholeLine(lines(t, lists, retiredFile)...)
	recorded := false
	for _, line := range slices.Sorted(maps.Keys(all)) {
		name, ok := strings.CutPrefix(line, subject+": ")
		recorded = recorded || ok
		if ok && !slices.Contains(now, name) && !retired.MatchString(line) {
			t.Errorf("release %s produced %q, which is now missing", all[line], line)
		}
	}

	if !recorded {
		t.Errorf("no release has the subject %q", subject)
	}
}

// Published returns the scenarios whose published results are recorded.
func Published() []string {
	return []string{"standard", "latency", "throughput", "batching-pipelining", "failover-loaded", "transport", "hour"}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
