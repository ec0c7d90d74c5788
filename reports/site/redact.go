package site

import (
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/redact"
)

// redactCopy removes the secrets, the output of other programs and, unless o keeps them, the names from the copy of a
// result. It reports whether any file changed.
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
