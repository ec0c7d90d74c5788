package promise

import (
	"strings"
	"testing"
	"testing/fstest"
)

// apiLists returns a file system with the two API lists: the names in the first release, and the names added since the
// last release. Each line of a list has the form "name: description".
func apiLists(released, additions string) fstest.MapFS {
	return fstest.MapFS{Released: {Data: []byte(released)}, Additions: {Data: []byte(additions)}}
}

func TestBrokenReportsRemovalOfNameAddedInLaterRelease(t *testing.T) {
	dir := apiLists("", "")
	dir["released-abc.txt"] = &fstest.MapFile{Data: []byte("a: one\n")}
	p, err := Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Broken(nil, nil); err == nil || err.Error() != "a: one: removed, but listed in released-abc.txt" {
		t.Errorf("got error %v, want an error that reports the removal of the name \"a\"", err)
	}
}

func TestBrokenReportsRemovedChangedAndNewNames(t *testing.T) {
	p, err := Read(apiLists("a: one\nb: two\n", "# Operators read it.\nc: three\n"))
	if err != nil {
		t.Fatal(err)
	}

	cases := []struct {
		name       string
		currentAPI map[string]string
		want       string
	}{
		{"no change", map[string]string{"a": "one", "b": "two", "c": "three"}, ""},
		{"released name removed", map[string]string{"a": "one", "c": "three"}, "b: two: removed, but listed in released.txt"},
		{"unreleased name removed", map[string]string{"a": "one", "b": "two"},
			"c: three: removed, but listed in additions.txt"},
		{"description changed", map[string]string{"a": "1", "b": "two", "c": "three"},
			"a: changed to 1, but released.txt lists it as one"},
		{"unlisted name added", map[string]string{"a": "one", "b": "two", "c": "three", "d": "four"},
			"d: four: added, but not listed: make it private, or list it in additions.txt with the reason"},
	}

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got := ""
			if err := p.Broken(c.currentAPI, nil); err != nil {
				got = err.Error()
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}

	equalFold := func(promised, actual string) bool { return strings.EqualFold(promised, actual) }
	if err := p.Broken(map[string]string{"a": "ONE", "b": "two", "c": "three"}, equalFold); err != nil {
		t.Errorf("got %v, want no error if the callback reports the changed descriptions as compatible", err)
	}
}

func TestReadRejectsInvalidFiles(t *testing.T) {
	cases := []struct{ released, additions, want string }{
		{"a\n", "", `released.txt:1: want "name: description": "a"`},
		{"a: one\n", "a: one\n",
			`additions.txt:1: missing a comment above this entry that explains why it is public: "a: one"`},
		{"a: one\n", "# A reason.\n\nb: two\n",
			`additions.txt:3: missing a comment above this entry that explains why it is public: "b: two"`},
		{"a: one\n", "#\nb: two\n",
			`additions.txt:2: missing a comment above this entry that explains why it is public: "b: two"`},
		{"a: one\n", "# A reason.\na: two\n", `additions.txt:2: duplicate name, already listed in released.txt: "a: two"`},
	}
	for _, c := range cases {
		if _, err := Read(apiLists(c.released, c.additions)); err == nil || err.Error() != c.want {
			t.Errorf("released.txt %q, additions.txt %q: got error %v, want %s", c.released, c.additions, err, c.want)
		}
	}
	if _, err := Read(fstest.MapFS{}); err == nil {
		t.Error("Read of an empty directory succeeded, want an error")
	}
}
