package site

import (
	"encoding/json"
	"strings"
	"time"
	"unique"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/setup"
	"github.com/raftmark/raftmark/reports/table"
)

// facts has what the table of the index and the trends show of a result.
type facts struct {
	Started    time.Time         `json:"started"`
	Scenario   string            `json:"scenario"`
	Labels     map[string]string `json:"labels,omitempty"`
	Status     result.Status     `json:"status"`
	Gate       *result.Gate      `json:"gate,omitempty"`
	Safety     cell              `json:"safety"`
	Durability cell              `json:"durability"`
	Commit     cell              `json:"commit"`
	Host       setup.Host        `json:"setup"`
	System     string            `json:"system"` // see versionsOf
	Method     model.Method      `json:"method"`
	// Interference is the warning of the report about a busy host, or empty.
	Interference string     `json:"interference,omitempty"`
	Arms         []armFacts `json:"arms"`
}

// armFacts has the values of an arm that have a trend. They come from the table of results.
type armFacts struct {
	Name     string     `json:"name"`
	Settings settings   `json:"settings"`
	Measured []measured `json:"values"`
}

// settings is a setup.Arm as a JSON object with sorted keys. It is interned, because most results of a
// site repeat the same settings.
type settings struct{ text unique.Handle[string] }

// MarshalJSON implements [json.Marshaler].
func (s settings) MarshalJSON() ([]byte, error) {
	if s == (settings{}) {
		return []byte("null"), nil
	}
	return []byte(s.text.Value()), nil
}

// UnmarshalJSON implements [json.Unmarshaler].
func (s *settings) UnmarshalJSON(data []byte) error {
	s.text = unique.Make(string(data))
	return nil
}

func settingsOf(r *result.Result, arm *result.Arm) settings {
	text, _ := json.Marshal(setup.ArmOf(r, arm)) // encoding strings cannot fail
	return settings{unique.Make(string(text))}
}

func (s settings) setup() (own setup.Setup) {
	if s != (settings{}) {
		_ = json.Unmarshal([]byte(s.text.Value()), &own.Arm) // any other JSON value has no settings
	}
	return own
}

// cell is the stored form of a table.Cell.
type cell struct {
	Text  string     `json:"text"`
	Tone  table.Tone `json:"tone,omitempty"`
	Href  string     `json:"href,omitempty"`
	Exact string     `json:"exact,omitempty"`
	Unit  string     `json:"unit,omitempty"`
	Blank bool       `json:"blank,omitempty"`
}

func factsOf(r *result.Result) *facts {
	s := model.New(r)
	f := &facts{
		Started:    r.Manifest.Started.UTC(),
		Scenario:   r.Manifest.Name,
		Labels:     r.Manifest.Labels,
		Status:     r.Status(),
		Safety:     cell(safetyCell(r)),
		Durability: cell(durabilityCell(r)),
		Commit:     cell(commitCell(r)),
		Gate:       s.Results.Gate,
		Host:       setup.HostOf(&r.Manifest),
		System:     versionsOf(&r.Manifest),
		Method:     model.MethodOf(r),
	}

	for _, c := range layout.HostCaveats(s) {
		if c.Code == finding.HostBusy || c.Code == finding.CPUSteal {
			f.Interference = strings.TrimSpace(f.Interference + " " + c.Text)
		}
	}
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		f.Arms = append(f.Arms, armFacts{Name: arm.Name, Settings: settingsOf(r, arm), Measured: tracked(s, arm)})
	}
	return f
}
