package network

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// cellsDir is the directory that holds one result per emulated network (a combination of round-trip time and packet
// loss).
const cellsDir = "cells"

// ErrNotStudy is wrapped by the error for a directory that contains no network results.
var ErrNotStudy = errors.New("no finished network of a study")

// Study holds the results of all networks whose measurement has finished.
type Study struct {
	dir   string
	cells []*cell // sorted by payload, bandwidth limit, loss and round trip
	// payload is the payload size of the main heat map: the size that was measured in the most networks.
	payload int64
	// advice has an entry for each network and load. It is empty for a study of an earlier release, which measured one
	// load and is rendered as ratios of QUIC to TCP.
	advice []*advice
	// ignored counts the cells of an earlier release in the directory of a study with advice.
	ignored int
	// Stamp is UNSAFE if a safety check failed, INVALID if no network is valid, OVERLOADED if every valid network has an
	// overloaded stack, and otherwise empty. Reasons explains it.
	Stamp   string
	Reasons []string
}

// cell is the result for one network and payload.
type cell struct {
	*model.Study
	name    string
	rttUs   float64
	loss    float64 // fraction of packets dropped
	payload int64   // bytes
	load    string  // the name of a [stacks.Load], or "" in a study of an earlier release
	stamp   string  // empty if the result is valid
	reasons []string
	stacks  []*stack

	bandwidth float64 // bytes per second; 0 for no limit
}

// Read reads the network results of the study in dir.
func Read(dir string) (*Study, error) {
	entries, err := os.ReadDir(filepath.Join(dir, cellsDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read study: %w", err)
	}

	s := &Study{dir: dir}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		c, err := readCell(dir, e.Name())
		if err != nil {
			return nil, fmt.Errorf("read study: %w", err)
		}
		s.cells = append(s.cells, c)
	}

	if len(s.cells) == 0 {
		return nil, fmt.Errorf("%s: %w", dir, ErrNotStudy)
	}

	slices.SortStableFunc(s.cells, func(a, b *cell) int {
		return cmp.Or(cmp.Compare(a.payload, b.payload), cmp.Compare(a.bandwidth, b.bandwidth),
			cmp.Compare(a.loss, b.loss), cmp.Compare(a.rttUs, b.rttUs))
	})

	if slices.ContainsFunc(s.cells, func(c *cell) bool { return c.load != "" }) {
		all := len(s.cells)
		s.cells = slices.DeleteFunc(s.cells, func(c *cell) bool { return c.load == "" })
		s.ignored = all - len(s.cells)
		s.advise()
		return s, nil
	}

	counts := map[int64]int{}
	for _, c := range s.cells {
		counts[c.payload]++
		if counts[c.payload] > counts[s.payload] {
			s.payload = c.payload
		}
	}

	s.judge()
	return s, nil
}

// readCell reads the result of one network, and derives the round trip, loss and payload from its settings.
func readCell(dir, name string) (*cell, error) {
	r, err := readResult(filepath.Join(dir, cellsDir, name))
	if err != nil {
		return nil, err
	}

	c := &cell{Study: model.New(r), name: name}
	for _, load := range []stacks.Load{stacks.Light(), stacks.Heavy(), stacks.Capacity()} {
		if strings.HasSuffix(name, "-"+load.Name) {
			c.load = load.Name
		}
	}

	for _, a := range c.Arms {
		a.Label = words(strings.TrimPrefix(a.Name, stacks.ArmPrefix))
	}
	c.stamp, c.reasons = layout.Judge(c.Study)
	if c.stamp == page.StampOverloaded {
		c.stamp, c.reasons = "", nil // a result; see stack.overloaded
	} else if c.stamp != "" {
		c.reasons = c.reasons[:len(c.reasons)-1] // the last reason applies only to a standalone report
	}

	for i := range r.Summary.Arms {
		c.stacks = append(c.stacks, newStack(r, &r.Summary.Arms[i]))
	}
	if len(c.stacks) == 0 {
		return nil, fmt.Errorf("%s: the result has no arms", name)
	}

	options := model.Flatten(c.stacks[0].Config)
	text := func(key string) string { value, _ := options[key].(string); return value }
	delay, err := time.ParseDuration(cmp.Or(text("link.delay"), "0s"))
	if err != nil {
		return nil, fmt.Errorf("%s: link.delay: %w", name, err)
	}
	c.rttUs = 2 * float64(delay) / float64(time.Microsecond)
	c.loss, _ = options["link.loss"].(float64) // absent if there is no loss

	var ok bool
	if c.bandwidth, ok = quantity.BytesPerSecond(cmp.Or(text("link.bandwidth"), "0B/s")); !ok {
		return nil, fmt.Errorf("%s: link.bandwidth %q is not a valid bandwidth", name, text("link.bandwidth"))
	}
	if c.payload, ok = quantity.Bytes(text("load.payload")); !ok {
		return nil, fmt.Errorf("%s: load.payload %q is not a valid size", name, text("load.payload"))
	}
	return c, nil
}

// readResult reads the subset of a result's files that a study keeps. [result.Open] would also require the trials.
func readResult(dir string) (*result.Result, error) {
	r := &result.Result{Dir: dir}
	for name, into := range map[string]any{result.ManifestFile: &r.Manifest, result.SummaryFile: &r.Summary} {
		data, err := result.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		if err := json.Unmarshal(data, into); err != nil {
			return nil, fmt.Errorf("%s: %w", filepath.Join(dir, name), err)
		}
	}

	if r.Manifest.Schema != result.ManifestSchema {
		return nil, fmt.Errorf("%s: %w %q", filepath.Join(dir, result.ManifestFile), result.ErrSchema, r.Manifest.Schema)
	}
	if err := r.Summary.Validate(); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, result.SummaryFile), err)
	}

	r.Summary.FillFindings()
	r.Calibration = r.Summary.Calibration
	var err error
	r.Scenario, err = result.ReadFile(filepath.Join(dir, result.ScenarioFile))
	return r, err
}

// judgeSafety sets s.Stamp if any network's result is unsafe.
func (s *Study) judgeSafety() {
	for _, c := range s.cells {
		if c.stamp == page.StampUnsafe {
			s.Stamp = c.stamp
			for _, reason := range c.reasons {
				s.Reasons = append(s.Reasons, c.words()+": "+reason)
			}
		}
	}
}

// judge sets s.Stamp if any network's result is unsafe, or if all results are invalid or overloaded.
func (s *Study) judge() {
	s.judgeSafety()
	if s.Stamp == "" && len(s.validCells()) == 0 {
		s.Stamp, s.Reasons = page.StampInvalid, []string{
			fmt.Sprintf("No network is valid, of %d measured. The first reason: %s: %s", len(s.cells),
				s.of(s.payload)[0].words(), s.of(s.payload)[0].why()),
			"Do not quote numbers from this page.",
		}
	}
	keptUp := func(c *cell) bool { return c.Summary.Verdict == result.VerdictOK }
	if s.Stamp == "" && !slices.ContainsFunc(s.validCells(), keptUp) {
		s.Stamp = page.StampOverloaded
		s.Reasons = []string{"Every valid network has an overloaded stack."}
	}
}

// why returns the first reason why a network's result is invalid, and the number of further reasons.
func (c *cell) why() string {
	text := strings.TrimSuffix(c.reasons[0], ".")
	if more := len(c.reasons) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text + "."
}

// of returns the networks that were measured with the payload.
func (s *Study) of(payload int64) []*cell {
	return slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return c.payload != payload })
}

// validCells returns the networks with a valid result for the main payload size.
func (s *Study) validCells() []*cell {
	return slices.DeleteFunc(s.of(s.payload), func(c *cell) bool { return c.stamp != "" })
}

// others returns the measured payload sizes other than the main one.
func (s *Study) others() []int64 {
	var all []int64
	for _, c := range s.cells {
		if c.payload != s.payload && !slices.Contains(all, c.payload) {
			all = append(all, c.payload)
		}
	}
	return all
}
