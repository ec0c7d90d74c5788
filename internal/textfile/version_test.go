package textfile

import "testing"

func TestLoadRejectsUnsupportedVersion(t *testing.T) {
	const upgradeHint = ": upgrade raftmark to read this file"
	for text, want := range map[string]string{
		"node: 1\n":                      "",
		"node: 1\nversion: 1\n":          "",
		"version: 2\n":                   "",
		`{"pid": 3, "version": 2}`:       "",
		"raft:\n  version: 9\n":          "", // not a top-level key
		"- version: 9\n":                 "",
		"node: 1\nversion: 3\nnew: x\n":  "version: found 3, this raftmark reads versions 1 to 2" + upgradeHint,
		"{\n\"pid\": 3, \"version\": 7}": "version: found 7, this raftmark reads versions 1 to 2" + upgradeHint,
		"a: 1\nversion: 0\n":             "version: found 0, this raftmark reads versions 1 to 2",
		"a: 1\nversion: new\n":           "version: found new, this raftmark reads versions 1 to 2",
		"a: 1\nversion: 1.5\n":           "version: found 1.5, this raftmark reads versions 1 to 2",
	} {
		_, err := Load([]byte(text), 2, new(any))
		if err == nil {
			if want != "" {
				t.Errorf("%q: got no error, want %q", text, want)
			}
			continue
		}
		if err.Error() != want {
			t.Errorf("%q: got %q, want %q", text, err, want)
		}
		if ErrorLine(err) != 2 {
			t.Errorf("%q: got %#v, want an *Error in line 2", text, err)
		}
	}
}
