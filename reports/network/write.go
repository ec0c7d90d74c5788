package network

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/reports/internal/frame"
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
	fresh, err := os.MkdirTemp(s.dir, ".page-*")
	if err != nil {
		return "", fmt.Errorf("write page: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(fresh)) }()
	if err := plot.WriteVectors(filepath.Join(fresh, figuresDir), frame.Figures(d)); err != nil {
		return "", fmt.Errorf("write page: %w", err)
	}
	if err := os.WriteFile(filepath.Join(fresh, pageFile), []byte(page.HTML(d)), 0o644); err != nil {
		return "", fmt.Errorf("write page: %w", err)
	}
	if err := os.MkdirAll(filepath.Join(s.dir, figuresDir), 0o755); err != nil {
		return "", fmt.Errorf("write page: %w", err)
	}
	names, err := filepath.Glob(filepath.Join(fresh, figuresDir, "*"))
	for _, name := range append(names, filepath.Join(fresh, pageFile)) {
		to, _ := filepath.Rel(fresh, name) // cannot fail: name is inside fresh
		err = errors.Join(err, os.Rename(name, filepath.Join(s.dir, to)))
	}
	for _, name := range []string{"quic-over-plain-tcp.svg", "quic-over-plain-tcp.csv", "outages.svg", "outages.csv"} {
		// Earlier releases wrote these charts. Stale copies would contradict the page.
		err = errors.Join(err, os.RemoveAll(filepath.Join(s.dir, figuresDir, name)))
	}
	if err != nil {
		return "", fmt.Errorf("write page: %w", err)
	}
	return filepath.Join(s.dir, pageFile), nil
}
