package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

const jsonTableUsage = "print the table of values and ratios as JSON; all other output goes to standard error"

// namedTables maps the names of scenarios, or of the parts of an overview, to their tables.
type namedTables map[string]*result.Table

// reserveStdout implements --json for a benchmark. It sends the command's text to standard error, and returns the
// standard output, which is left for the tables.
func (f *benchFlags) reserveStdout(cmd *cobra.Command) (stdout io.Writer) {
	stdout = cmd.OutOrStdout()
	switch {
	case f.json && f.progress == progressJSON:
		cmd.SetOut(&noteWriter{progress: newProgressView(cmd.ErrOrStderr(), progressJSON, false)})
	case f.json:
		cmd.SetOut(cmd.ErrOrStderr())
	}
	return stdout
}

// noteWriter turns complete lines into messages of the progress, so that a stream of JSON objects stays one.
type noteWriter struct {
	progress *progressView
	pending  string
}

// Write implements io.Writer.
func (w *noteWriter) Write(text []byte) (int, error) {
	w.pending += string(text)
	if strings.HasSuffix(w.pending, "\n") {
		if note := strings.Trim(w.pending, "\n"); note != "" {
			w.progress.note(note)
		}
		w.pending = ""
	}
	return len(text), nil
}

// checkTableNames returns an error if the table of one scenario would replace that of another.
func checkTableNames(scenarios []scenario.Scenario) error {
	seen := map[string]bool{}
	for _, s := range scenarios {
		if seen[s.Name] {
			return fmt.Errorf("--json: two scenarios have the name %s; rename one, or run them separately", s.Name)
		}
		seen[s.Name] = true
	}
	return nil
}

// printTables prints the table of a single scenario, or all tables by name if several scenarios were to run. It prints
// nothing if there is no result.
func printTables(out io.Writer, scenarios []scenario.Scenario, tables namedTables) error {
	switch {
	case len(tables) == 0:
		return nil
	case len(scenarios) == 1:
		return printTableJSON(out, tables[scenarios[0].Name])
	}
	return printTableJSON(out, tables)
}

// printStoredTables prints the table of the result in dir, or the tables of an overview's parts by name.
func printStoredTables(out io.Writer, dir string) error {
	if !overview.Is(dir) {
		stored, err := result.Open(dir)
		if err != nil {
			return err
		}
		return printTableJSON(out, analysis.Tabulate(stored))
	}

	index, err := overview.Read(dir)
	if err != nil {
		return err
	}

	tables := namedTables{}
	for _, part := range index.Listed() {
		relative := index.Find(dir, part)
		if relative == "" {
			continue
		}
		// The summary names an unreadable part.
		if stored, err := result.Open(filepath.Join(dir, relative)); err == nil {
			tables[part] = analysis.Tabulate(stored)
		}
	}
	return printTableJSON(out, tables)
}

func printTableJSON(out io.Writer, tables any) error {
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(tables); err != nil {
		return fmt.Errorf("print the table: %w", err)
	}
	return nil
}

var errStudyHasNoTable = errors.New("--json: a network study has no table of its own; leave the flag out")
