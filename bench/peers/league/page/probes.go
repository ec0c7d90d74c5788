package page

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/probeview"
)

// probesDir is an optional directory with results of the command "raftmark probe", one JSON file per run.
const probesDir = "probes"

const probesTitle = "Critical paths"

func (l *League) readProbes() error {
	entries, err := os.ReadDir(filepath.Join(l.dir, probesDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".json" {
			continue
		}
		p, err := proberecord.Open(filepath.Join(l.dir, probesDir, e.Name()))
		if err != nil {
			return err
		}
		l.probes = append(l.probes, p)
	}
	return nil
}

// firstProbes returns the first probe run of each system.
func (l *League) firstProbes() []*proberecord.Probe {
	return slices.CompactFunc(slices.Clone(l.probes), func(a, b *proberecord.Probe) bool { return a.Label() == b.Label() })
}

func (l *League) probesFigure() page.Figure { return probeview.Figure(l.firstProbes()...) }

func (l *League) probesSection() page.Section {
	return page.Section{ID: "probes", Title: probesTitle, Blocks: []page.Block{
		l.probesFigure(), page.Table{Table: probeview.Summary(l.probes...)},
	}}
}

// markdownProbes omits repeated runs, which the full report lists.
func (l *League) markdownProbes() string {
	if len(l.probes) == 0 {
		return ""
	}
	f := l.probesFigure()
	return fmt.Sprintf("%s\n\n![%s](%s/%s.svg)\n\n%s", f.Caption, probesTitle, figuresDir, f.Figure.Name,
		probeview.Summary(l.firstProbes()...).Markdown())
}
