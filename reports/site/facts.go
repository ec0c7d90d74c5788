package site

import (
	"encoding/json"
	"time"
	"unique"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// facts has what the table of the index and the trends show of a result.
type facts struct {
	Started    time.Time         `json:"started"`
	Scenario   string            `json:"scenario"`
	Labels     map[string]string `json:"labels,omitempty"`
	Status     result.Status     `json:"status"`
	Safety     cell              `json:"safety"`
	Durability cell              `json:"durability"`
	Commit     cell              `json:"commit"`
	Host       string            `json:"host"`       // see hostOf
	Conditions string            `json:"conditions"` // see conditionsOf
	Hosts      []result.Host     `json:"hosts,omitempty"`
	System     string            `json:"system"` // see versionsOf
	Method     model.Method      `json:"method"`
	Arms       []armFacts        `json:"arms"`
}

// armFacts has the values of an arm that have a trend. They come from the table of results.
type armFacts struct {
	Name     string        `json:"name"`
	Status   result.Status `json:"status"`
	Class    class         `json:"class"`
	Measured []measured    `json:"values"`
}

// class identifies the conditions under which the values of an arm are comparable.
type class struct {
	Durability result.Durability `json:"durability"`
	Settings   settings          `json:"settings"`
}

// settings is the result of settingsOf as a JSON object with sorted keys. It is interned, because most results of a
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

func (s settings) values() (values map[string]string) {
	if s != (settings{}) {
		_ = json.Unmarshal([]byte(s.text.Value()), &values) // any other JSON value has no settings
	}
	return values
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
	f := &facts{
		Started:    r.Manifest.Started.UTC(),
		Scenario:   r.Manifest.Name,
		Labels:     r.Manifest.Labels,
		Status:     r.Status(),
		Safety:     cell(safetyCell(r)),
		Durability: cell(durabilityCell(r)),
		Commit:     cell(commitCell(r)),
		Host:       hostOf(r),
		Conditions: conditionsOf(r),
		Hosts:      r.Manifest.Hosts,
		System:     versionsOf(&r.Manifest),
		Method:     model.MethodOf(r),
	}

	s := model.New(r)
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		f.Arms = append(f.Arms, armFacts{
			Name:     arm.Name,
			Status:   s.Results.Arm(arm.Name).Status,
			Class:    classOf(r, arm),
			Measured: tracked(s, arm),
		})
	}
	return f
}

func classOf(r *result.Result, arm *result.Arm) class {
	text, _ := json.Marshal(settingsOf(r, arm)) // encoding strings cannot fail
	return class{arm.Durability, settings{unique.Make(string(text))}}
}
