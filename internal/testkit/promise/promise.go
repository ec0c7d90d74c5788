package promise

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
)

// The files that list the names under the compatibility promise, in the directory given to Read.
const (
	Released  = "released.txt"
	Additions = "additions.txt"
	// laterReleases matches the files that list the additions of each later release, named by its commit.
	laterReleases = "released-*.txt"
)

// Promises maps each promised name to its description and to the file that lists it.
type Promises struct {
	what, file map[string]string
}

// Read loads the promised names from all list files in dir.
func Read(dir fs.FS) (Promises, error) {
	p := Promises{what: map[string]string{}, file: map[string]string{}}
	later, _ := fs.Glob(dir, laterReleases) // the pattern is valid
	for _, file := range append([]string{Released}, append(later, Additions)...) {
		text, err := fs.ReadFile(dir, file)
		if err != nil {
			return Promises{}, fmt.Errorf("read promises: %w", err)
		}
		if err := p.add(file, string(text)); err != nil {
			return Promises{}, err
		}
	}
	return p, nil
}

func (p Promises) add(file, text string) error {
	reason := false
	for number, line := range strings.Split(text, "\n") {
		fault := func(what string) error { return fmt.Errorf("%s:%d: %s: %q", file, number+1, what, line) }
		remark, isRemark := strings.CutPrefix(line, "#")
		name, what, ok := strings.Cut(line, ": ")
		switch {
		case line == "":
			reason = false
		case isRemark:
			reason = reason || strings.TrimSpace(remark) != ""
		case !ok:
			return fault(`want "name: description"`)
		case file == Additions && !reason:
			return fault("missing a comment above this entry that explains why it is public")
		case p.file[name] != "":
			return fault("duplicate name, already listed in " + p.file[name])
		default:
			p.what[name], p.file[name] = what, file
		}
	}

	return nil
}

// Has reports whether a name was promised.
func (p Promises) Has(name string) bool { return p.file[name] != "" }

// Broken returns the differences between the promised and the current public API, sorted by name. The callback kept
// reports whether a current description is compatible with the promised one. If kept is nil, the two must be equal.
func (p Promises) Broken(now map[string]string, kept func(promised, is string) bool) error {
	if kept == nil {
		kept = func(promised, is string) bool { return promised == is }
	}

	all := maps.Clone(p.what)
	maps.Copy(all, now)
	var broken []error
	for _, name := range slices.Sorted(maps.Keys(all)) {
		promised := p.what[name]
		is := now[name]
		switch {
		case promised == "":
			broken = append(broken,
				fmt.Errorf("%s: %s: added, but not listed: make it private, or list it in %s with the reason",
					name, is, Additions))
		case is == "":
			broken = append(broken, fmt.Errorf("%s: %s: removed, but listed in %s", name, promised, p.file[name]))
		case !kept(promised, is):
			broken = append(broken, fmt.Errorf("%s: changed to %s, but %s lists it as %s", name, is, p.file[name], promised))
		}
	}

	return errors.Join(broken...)
}
