package site

import (
	"os"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/redact"
)

// redactCopy removes the secrets and, unless o keeps them, the names from the copy of a result. It reports whether any
// file changed.
func redactCopy(dir string, o Options) (changed bool, err error) {
	changed, err = result.Redact(dir)
	if err != nil || o.KeepNames {
		return changed, err
	}
	anonymized, err := anonymize(dir)
	return changed || anonymized, err
}

// secretInArm returns a warning if the name of an arm has a secret. Earlier releases stored such names in every file.
func secretInArm(r *result.Result) string {
	redactor := redact.New()
	for _, arm := range r.Summary.Arms {
		axes, values := analysis.Axes(arm.Name)
		for i, axis := range axes {
			if redactor.Value(axis, values[i]) != values[i] {
				return "may have a secret in the names of its arms (axis " + axis + "), which cannot be redacted: measure again"
			}
		}
	}
	return ""
}

// sameResult is like sameFiles, but ignores differences that redaction removes.
func sameResult(dir, to string) (bool, error) {
	same, differs := sameFiles(dir, to)
	if differs == nil {
		return same, nil
	}

	var copies [2]string
	for i, from := range []string{dir, to} {
		names, err := filesOf(from)
		if err != nil {
			return false, differs
		}
		if copies[i], err = os.MkdirTemp("", "raftmark-redacted-*"); err != nil {
			return false, err
		}
		defer os.RemoveAll(copies[i])
		if err = copyFiles(from, copies[i], names); err == nil {
			_, err = redactCopy(copies[i], Options{})
		}
		if err != nil {
			return false, differs
		}
	}

	same, _ = sameFiles(copies[0], copies[1])
	if !same {
		return false, differs
	}
	return true, nil
}
