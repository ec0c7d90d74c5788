package tidy

import (
	"fmt"
	"slices"
	"strings"
)

// layers lists the top-level directories with Go code from the bottom up, as docs/architecture.md draws them from the
// top down. Directories of the same layer are independent of each other.
var layers = [][]string{
	{"internal"},
	{"raft"},
	{"transport", "storage"},
	{"kv", "machine"},
	{"server", "sim"},
	{"loadgen"},
	{"bench"},
	{"reports"},
	{"cmd"},
	{"tools"},
}

// layerOf returns the top-level directory of a package and the index of its layer, which is -1 if it has none.
func layerOf(dir string) (top string, layer int) {
	top, _, _ = strings.Cut(dir, "/")
	return top, slices.IndexFunc(layers, func(dirs []string) bool { return slices.Contains(dirs, top) })
}

// checkLayers finds imports between top-level directories that do not point down, and packages outside of the layers.
// Test files are exempt, because they use real implementations instead of mocks: the replica's tests import storage.
func checkLayers(t *Tree) []Violation {
	var out []Violation
	t.eachFile(func(pkg *Package, f *File) {
		report := func(line int, format string, args ...any) {
			out = append(out, Violation{Rule: "layers", Path: f.Path, Line: line, What: fmt.Sprintf(format, args...)})
		}

		top, layer := layerOf(pkg.Dir)
		switch {
		case layer < 0:
			report(1, "%s is in no layer: move the package into one, or add the directory to the architecture", top)
			return
		case top == "internal" && strings.Count(pkg.Dir, "/") != 1:
			report(1, "internal has only flat utility packages: move %s to the directory that uses it", pkg.Dir)
		}

		for _, imp := range imports(f) {
			dir, own := strings.CutPrefix(imp.path, "./")
			if importedTop, importedLayer := layerOf(dir); own && !f.Test && importedTop != top && importedLayer >= layer {
				report(t.line(imp.pos), "%s imports %s, but %s is not below %s", pkg.Dir, dir, importedTop, top)
			}
		}
	})
	return out
}
