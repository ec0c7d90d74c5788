package network

import (
	"fmt"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

const (
	pageFile   = "index.html"
	figuresDir = "figures"
)

// Render reads the study in dir, writes its HTML page, and returns the page's path.
func Render(dir string) (page string, err error) {
	s, err := Read(dir)
	if err != nil {
		return "", err
	}
	return s.Write()
}

// Write writes the page into the study's directory and returns its path. It replaces each file atomically, the charts
// first and the page last. It leaves the user's files untouched.
func (s *Study) Write() (path string, err error) {
	d := s.document()
	figures := append(layout.Figures(d), s.lightRatios()...)
	err = outdir.Update(s.dir, func(fresh string) error {
		if err := plot.WriteVectors(filepath.Join(fresh, figuresDir), figures); err != nil {
			return err
		}
		return page.Write(fresh, pageFile, d)
	})
	if err != nil {
		return "", fmt.Errorf("write page: %w", err)
	}
	return filepath.Join(s.dir, pageFile), nil
}
