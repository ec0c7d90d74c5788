package tidy

import (
	"go/parser"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftmark/raftmark/internal/need"
)

// root is the repository root, relative to this package's directory.
const root = "../.."

// loadRepository parses the repository only once, because parsing is slow under the race detector.
var loadRepository = sync.OnceValues(func() (*Tree, error) { return Load(os.DirFS(root)) })

func repository(t *testing.T) *Tree {
	t.Helper()
	tree, err := loadRepository()
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

// TestRepositoryFollowsAllRules applies every rule to the repository.
func TestRepositoryFollowsAllRules(t *testing.T) {
	tree := repository(t)
	if len(tree.Packages) < 5 {
		t.Fatalf("loaded %d packages, want at least 5; is the repository root correct?", len(tree.Packages))
	}
	for _, rule := range Rules(hostPaths(t)...) {
		t.Run(rule.Name, func(t *testing.T) {
			for _, v := range Check(tree, []Rule{rule}) {
				t.Error(v)
			}
		})
	}
}

// hostPaths returns the paths of this checkout and of the user's home directory.
func hostPaths(t *testing.T) []string {
	t.Helper()
	checkout, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	paths := []string{checkout}
	if home, err := os.UserHomeDir(); err == nil && strings.Count(home, "/") > 1 {
		paths = append(paths, home)
	}
	return paths
}

// Each rule is applied to its fixture, a txtar archive of a source tree that violates the rule. The archive's comment
// lists all expected violations, one per line, as "path:line: part of the message". Lines that start with "#" are
// ignored. Fixtures may use the directives "@repeat" and "{+}" (see expand).
func TestRulesReportFixtureViolations(t *testing.T) {
	const checkoutPath = "/srv/checkouts/raftmark"
	for _, rule := range Rules(checkoutPath) {
		t.Run(rule.Name, func(t *testing.T) {
			source, err := os.ReadFile(filepath.Join("testdata", rule.Name+".txtar"))
			if err != nil {
				t.Fatalf("every rule needs a fixture that violates it: %v", err)
			}
			tree, want := parseFixture(t, source)
			got := Check(tree, []Rule{rule})
			compareViolations(t, got, want)
			if rule.Name == "imports" {
				checkEveryImportRuleViolated(t, got)
			}
		})
	}
}

// parseFixture returns the source tree in a txtar archive, and the expected violations that the archive's comment
// lists.
func parseFixture(t *testing.T, source []byte) (tree *Tree, want []string) {
	t.Helper()
	archive := txtar.Parse(expand(source))
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	if tree, err = Load(files); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(archive.Comment)) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "#") {
			want = append(want, line)
		}
	}
	return tree, want
}

// checkEveryImportRuleViolated checks that the fixture violates every import rule at least once.
func checkEveryImportRuleViolated(t *testing.T, got []Violation) {
	t.Helper()
	for _, rule := range importRules {
		broken := slices.ContainsFunc(got, func(v Violation) bool { return strings.HasSuffix(v.What, rule.Why) })
		if !broken {
			t.Errorf("no import in the fixture violates rule %s for %v: %s", rule.Name, rule.In, rule.Why)
		}
	}
}

// expand replaces each line "@repeat n text" by n lines of text, and removes each "{+}". Fixtures insert "{+}" into
// forbidden words, so that the fixture files are not reported when the real repository is checked.
func expand(source []byte) []byte {
	var out strings.Builder
	for line := range strings.Lines(strings.ReplaceAll(string(source), "{+}", "")) {
		rest, ok := strings.CutPrefix(line, "@repeat ")
		if !ok {
			out.WriteString(line)
			continue
		}
		count, text, _ := strings.Cut(rest, " ")
		if n, err := strconv.Atoi(count); err == nil {
			out.WriteString(strings.Repeat(text, n))
		}
	}
	return []byte(out.String())
}

// compareViolations checks each violation against the corresponding line of want. That line has the expected position
// and a part of the expected message.
func compareViolations(t *testing.T, got []Violation, want []string) {
	t.Helper()
	if len(want) == 0 {
		t.Fatal("the fixture expects no violation, so it tests nothing")
	}
	for i := 0; i < len(got) || i < len(want); i++ {
		switch {
		case i >= len(want):
			t.Errorf("got the unexpected violation %q", got[i])
		case i >= len(got):
			t.Errorf("missing violation %q", want[i])
		default:
			position, messagePart, _ := strings.Cut(want[i], ": ")
			s := got[i].String()
			if !strings.HasPrefix(s, position+": ") || !strings.Contains(s, messagePart) {
				t.Errorf("got  %s\nwant %s", s, want[i])
			}
		}
	}
}

// Each case adds a forbidden import to a copy of the repository's tree.
func TestForbiddenImportsAreReportedInRealTree(t *testing.T) {
	need.FullSuite(t)
	cases := []struct{ dir, imports, want string }{
		{"raft", "time", "L1: raft imports time"},
		{"raft", "math/rand", "L1: raft imports math/rand"},
		{"raft/internal/quorum", "sync", "L1: raft/internal/quorum imports sync"},
		{"raft/progress", "os", "L1: raft/progress imports os"},
		{"transport/tcp", Module + "/raft/replica", "L2: transport/tcp imports ./raft/replica"},
		{"storage/pebble", Module + "/transport", "storage/pebble imports transport, but"},
		{"raft/replica", Module + "/storage/pebble", "raft/replica imports storage/pebble, but"},
		{"loadgen", Module + "/raft", "L3: loadgen imports ./raft"},
		{"reports", Module + "/raft", "L3: reports imports ./raft"},
		{"reports", Module + "/bench", "L3: reports imports ./bench"},
		{"server", "github.com/quic-go/quic-go", "L4: server imports github.com/quic-go/quic-go"},
		{"bench", "github.com/cockroachdb/pebble/v2", "L4: bench imports github.com/cockroachdb/pebble/v2"},
	}

	for _, c := range cases {
		t.Run(c.dir+" imports "+c.imports, func(t *testing.T) {
			tree := withFile(t, repository(t), c.dir+"/zz_broken.go", "package p\n\nimport _ \""+c.imports+"\"\n")
			for _, v := range append(checkLayers(tree), checkImports(tree)...) {
				if strings.HasSuffix(v.Path, "zz_broken.go") && strings.Contains(v.What, c.want) {
					return
				}
			}
			t.Errorf("got no violation, want %q", c.want)
		})
	}
}

// withFile returns a copy of the tree that has one more file.
func withFile(t *testing.T, tree *Tree, name, src string) *Tree {
	t.Helper()
	parsed, err := parser.ParseFile(tree.Fset, name, src, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	dir := path.Dir(name)
	pkg := Package{Dir: dir}
	if existing := tree.Packages[dir]; existing != nil {
		pkg.Files = slices.Clone(existing.Files)
	}
	pkg.Files = append(pkg.Files, &File{Path: name, Src: []byte(src), AST: parsed})
	broken := &Tree{Fset: tree.Fset, Packages: maps.Clone(tree.Packages), Texts: tree.Texts, paths: tree.paths}
	broken.Packages[dir] = &pkg
	return broken
}
