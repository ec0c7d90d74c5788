package page

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

const (
	pageFile   = "index.html"
	readmeFile = "README.md"
	figuresDir = "figures"
)

// Write renders the page into the results directory and returns its path. It also regenerates the marked sections of an
// existing README.md. All other files that it writes are fully generated.
func (l *League) Write() (path string, err error) {
	err = outdir.Update(l.dir, func(fresh string) error {
		text, err := l.data()
		if err != nil {
			return err
		}
		return errors.Join(plot.WriteVectors(filepath.Join(fresh, figuresDir), l.figures()),
			os.WriteFile(filepath.Join(fresh, DataFile), text, 0o644),
			page.Write(fresh, pageFile, l.document()))
	})
	if err == nil {
		err = l.fillReadme()
	}
	if err != nil {
		return "", fmt.Errorf("write the page of the league: %w", err)
	}
	return filepath.Join(l.dir, pageFile), nil
}

// data encodes league.json, with one row per line.
func (l *League) data() ([]byte, error) {
	var b bytes.Buffer
	schema, rows := schema2, l.all()
	if l.method() == 1 { // keep the old schema, so that earlier releases can read the file
		schema = schema1
	}
	fmt.Fprintf(&b, "{\"schema\": %q, \"rows\": [\n", schema)
	for i, r := range rows {
		line, err := json.Marshal(r)
		if err != nil {
			return nil, err
		}
		b.Write(line)
		if i < len(rows)-1 {
			b.WriteByte(',')
		}
		b.WriteByte('\n')
	}
	b.WriteByte(']')
	if len(l.missing) > 0 {
		line, err := json.Marshal(l.missing)
		if err != nil {
			return nil, err
		}
		b.WriteString(", \"missing\": ")
		b.Write(line)
	}
	b.WriteString("}\n")
	return b.Bytes(), nil
}

func (l *League) fillReadme() error {
	path := filepath.Join(l.dir, readmeFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return atomicfile.Write(path, l.Fill(text), atomicfile.Options{})
}
