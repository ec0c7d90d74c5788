package main

import (
	"path/filepath"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/internal/outdir"
)

// resultsDir holds the result directories that the user has not named.
const resultsDir = "results"

// claimOutput creates the result directory for this command alone: --output if it is set, otherwise
// results/<utc>-<name>. See [outdir.Claim] for release.
func claimOutput(out, name string) (dir string, release func(), err error) {
	return outdir.Claim(out, resultsDir, name)
}

// placeParts names the directories of the parts of the overview in dir. They are inside of --output, or else next to
// dir and named after the second that it has claimed.
func (o *overviewCommand) placeParts(dir string, parts []*overviewPart, index overview.Index) {
	o.sizes.dir = dir
	parent := resultsDir
	stamped := dir
	if o.out != "" {
		parent = dir
		stamped = outputDir("", overview.Name)
	}

	for _, p := range parts {
		index.Parts[p.Name] = strings.TrimSuffix(filepath.Base(stamped), overview.Name) + p.Name
		p.flags.out = filepath.Join(parent, index.Parts[p.Name])
	}
}
