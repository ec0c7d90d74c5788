package league

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result/proberecord"
)

// DataFile is the file that holds all rows of a league.
const DataFile = "league.json"

var schemas = []string{"raftmark.league/1", "raftmark.league/2"}

// League is the content of [DataFile].
type League struct {
	Schema string `json:"schema"`
	Rows   []Row  `json:"rows"`
	// Missing has the reasons why cells or servers were not measured, by name.
	Missing map[string]string `json:"missing,omitempty"`
	// Probes has the content of the directory probes, in the order of the file names.
	Probes []*proberecord.Probe `json:"-"`
}

// Row is the result for one server, configuration and kind of fault.
type Row struct {
	Server  string `json:"server"`
	Version string `json:"version"`
	Tuned   bool   `json:"tuned,omitempty"`   // the failure-detection timeout was 1 s, or the server's minimum
	Short   bool   `json:"short,omitempty"`   // with Tuned: it was 150 ms
	Shipped bool   `json:"shipped,omitempty"` // the server had its default durability settings
	Fault   string `json:"fault"`
	Planned int    `json:"planned"` // trials

	OutagesMs []float64 `json:"waits_ms"`
	// Censored lists the trials, numbered from 1, whose outage is a lower bound.
	Censored []int `json:"endless,omitempty"`

	Acked  int64 `json:"acked"`
	Lost   int64 `json:"lost"`
	Unsure bool  `json:"unsure,omitempty"` // not all acknowledged writes could be checked

	Invalid  string   `json:"void,omitempty"` // why the outages are invalid
	Warnings []string `json:"notes,omitempty"`

	Started    time.Time `json:"started"`
	Build      string    `json:"build"`
	Host       Host      `json:"machine"`
	Method     int       `json:"method,omitempty"` // the version of the methodology; 0 means 1
	Conditions string    `json:"conditions,omitempty"`
}

// Host describes the host on which all processes of a row ran.
type Host struct {
	System      string `json:"system"`
	Processors  int    `json:"processors"`
	Model       string `json:"model"`
	MemoryBytes uint64 `json:"memory_bytes"`
	Filesystem  string `json:"filesystem"`
	Virtual     bool   `json:"virtual,omitempty"`
}

// Read reads the league in a directory.
func Read(dir string) (*League, error) {
	path := filepath.Join(dir, DataFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read league: %w; if the league was killed, open each result in %s with raftmark report",
			err, filepath.Join(dir, "cells"))
	}
	if err != nil {
		return nil, fmt.Errorf("read league: %w", err)
	}

	var l League
	if err := json.Unmarshal(text, &l); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if !slices.Contains(schemas, l.Schema) {
		return nil, fmt.Errorf("read %s: schema %q, want one of %q", path, l.Schema, schemas)
	}

	if l.Probes, err = readProbes(filepath.Join(dir, "probes")); err != nil {
		return nil, fmt.Errorf("read league: %w", err)
	}
	return &l, nil
}

// readProbes reads the JSON files in a directory, which is optional.
func readProbes(dir string) (probes []*proberecord.Probe, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".json" {
			continue
		}
		p, err := proberecord.Open(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		probes = append(probes, p)
	}
	return probes, nil
}

// HasValidRow reports whether any row has valid outages.
func (l *League) HasValidRow() bool { return slices.ContainsFunc(l.Rows, Row.isValid) }

func (r Row) isValid() bool { return r.Invalid == "" && len(r.OutagesMs) > 0 }

// Unsafe returns the rows that lost acknowledged writes. It omits those with shipped settings, which do not promise to
// keep them, and those that a later methodology has measured again.
func (l *League) Unsafe() (rows []Row) {
	for _, r := range l.Rows {
		supersedes := func(later Row) bool {
			return later.Server == r.Server && later.Fault == r.Fault && later.settings() == r.settings() &&
				later.method() > r.method()
		}
		if r.Lost > 0 && !r.Shipped && !slices.ContainsFunc(l.Rows, supersedes) {
			rows = append(rows, r)
		}
	}
	return rows
}

func (r Row) method() int { return max(1, r.Method) }

// settings returns the name of the row's configuration, as in the name of its cell.
func (r Row) settings() string {
	switch {
	case r.Shipped:
		return "shipped"
	case r.Short:
		return "short"
	case r.Tuned:
		return "tuned"
	}
	return "default"
}
