package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/build"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/redact"
)

// The names of the files in a result directory.
const (
	ReportFile     = "ab.json"
	RoundsFile     = "rounds.json"
	MarkdownFile   = "summary.md"
	JUnitFile      = "junit.xml"
	FlameGraphFile = "flamegraph.html"
)

// formatVersion is the version of both JSON files.
const formatVersion = 1

// Setup describes what was compared, and how.
type Setup struct {
	Base     build.Build `json:"base"`
	New      build.Build `json:"new"`
	System   string      `json:"system,omitempty"` // the system file; empty for raftmark
	Scenario string      `json:"scenario"`
	// Command is the command line, and Program is the version of raftmark that ran the comparison.
	Command []string `json:"command"`
	Program string   `json:"program"`
	CPUs    int      `json:"cpus"`
	Clients int      `json:"clients"`
	Seed    uint64   `json:"seed"`
	// Notes lists caveats to show in the report.
	Notes []string `json:"notes,omitempty"`
}

// Report is the outcome of a comparison.
type Report struct {
	Version int `json:"version"`
	Setup
	ab.Verdict
	Seconds float64 `json:"seconds"`
	// Error is set if the comparison ended early. The verdict then covers only the completed measurements.
	Error     string           `json:"error,omitempty"`
	Stages    []ab.StageChange `json:"stages,omitempty"`
	Functions []FunctionChange `json:"functions,omitempty"`
	// BaseDiagnosis and NewDiagnosis are the latency breakdowns under the concurrent load.
	BaseDiagnosis ab.Diagnosis `json:"base_diagnosis,omitzero"`
	NewDiagnosis  ab.Diagnosis `json:"new_diagnosis,omitzero"`

	blocks   []ab.Block
	profiles map[string][]byte // by file name
}

// New builds a report from a result. failure is the error that stopped the comparison, or nil.
func New(setup Setup, result ab.Result, failure error) *Report {
	r := &Report{
		Version:       formatVersion,
		Setup:         setup,
		Verdict:       result.Verdict,
		Seconds:       result.Elapsed.Seconds(),
		Stages:        ab.CompareStages(result.Blocks),
		blocks:        result.Blocks,
		BaseDiagnosis: result.Base.Diagnosis,
		NewDiagnosis:  result.New.Diagnosis,
	}

	if failure != nil {
		r.Error = failure.Error()
	}
	if err := errors.Join(result.ProfileErr, r.addProfiles(result.Base, result.New)); err != nil {
		r.Notes = append(r.Notes, fmt.Sprintf("The flame graph or the diagnosis is missing: %v.", exit.OneLine(err)))
	}
	return r
}

// Redact removes secrets from the text that users and servers supplied.
func (r *Report) Redact(redactor redact.Redactor) {
	r.Command, r.Error = redactor.Args(r.Command), redactor.Text(r.Error)
	for i, note := range r.Notes {
		r.Notes[i] = redactor.Text(note)
	}
}

func (r *Report) addProfiles(base, candidate ab.Profile) error {
	if len(base.Nodes) == 0 || len(candidate.Nodes) == 0 {
		return nil
	}

	files := map[string][]byte{}
	sides := [2]profileSide{}
	for i, p := range []ab.Profile{base, candidate} {
		merged, err := mergeProfiles(p.Nodes)
		if err != nil {
			return err
		}
		var encoded bytes.Buffer
		if err := merged.Write(&encoded); err != nil {
			return err
		}
		files[[]string{"base.pprof", "new.pprof"}[i]] = encoded.Bytes()
		sides[i] = profileSide{Profile: merged, Operations: p.Operations}
	}

	diff := compareProfiles(sides[0], sides[1])
	page, err := diff.HTML(r.Base.Name, r.New.Name)
	if err != nil {
		return err
	}
	files[FlameGraphFile], r.profiles, r.Functions = page, files, diff.Changes()
	return nil
}

type rounds struct {
	Version int        `json:"version"`
	Blocks  []ab.Block `json:"blocks"`
}

// Write writes all report files into dir, which must exist.
func (r *Report) Write(dir string) error {
	report, reportErr := json.MarshalIndent(r, "", "  ")
	blocks, blocksErr := json.Marshal(rounds{formatVersion, r.blocks})
	junit, junitErr := r.junit()
	if err := cmp.Or(reportErr, blocksErr, junitErr); err != nil {
		return fmt.Errorf("encode result: %w", err)
	}

	files := map[string][]byte{
		ReportFile:   append(report, '\n'),
		RoundsFile:   blocks,
		JUnitFile:    junit,
		MarkdownFile: []byte(r.markdown()),
	}

	for _, group := range []map[string][]byte{files, r.profiles} {
		for name, data := range group {
			if err := atomicfile.Write(filepath.Join(dir, name), data, atomicfile.Options{}); err != nil {
				return fmt.Errorf("write result: %w", err)
			}
		}
	}
	return nil
}

// ReadRounds returns the raw measurements of the result in dir.
func ReadRounds(dir string) ([]ab.Block, error) {
	name := filepath.Join(dir, RoundsFile)
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var stored rounds
	if err := json.Unmarshal(data, &stored); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if stored.Version != formatVersion {
		return nil, fmt.Errorf("read %s: version %d, want %d", name, stored.Version, formatVersion)
	}
	return stored.Blocks, nil
}
