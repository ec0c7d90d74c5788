package learn

import (
	"embed"
	"encoding/json"
	"fmt"
	"net/url"

	"github.com/raftmark/raftmark/internal/invariant"
)

//go:embed web
var files embed.FS

// Files returns the embedded page and its script. Both are in the directory "web".
func Files() embed.FS { return files }

// answer is the JSON response that the page renders. The types in web/learn.js mirror it.
type answer struct {
	Lessons    []lesson   `json:"lessons"`
	Properties []property `json:"properties"`
	Scene      string     `json:"scene,omitempty"`
	Frames     []frame    `json:"frames,omitempty"`
	Error      string     `json:"error,omitempty"`
}

// Answer simulates one scene of a lesson and returns the result as JSON. The query has the form "scene=ID&do=ACTIONS".
// The default is the first scene, without actions. If the query is invalid, the result contains an error instead of
// animation frames.
func Answer(query string) []byte {
	a := answer{Lessons: lessons(), Properties: properties}
	if err := a.play(query); err != nil {
		a.Error = err.Error()
	}
	text, err := json.Marshal(a)
	invariant.Check(err == nil, "encode the frames: %v", err)
	return text
}

func (a *answer) play(query string) error {
	values, err := url.ParseQuery(query)
	if err != nil {
		return fmt.Errorf("read the address: %w", err)
	}

	id := values.Get("scene")
	for _, l := range a.Lessons {
		for _, c := range l.Scenes {
			if id != "" && id != c.ID {
				continue
			}
			actions, err := parseActions(values.Get("do"), c.voters+c.joining)
			if err == nil {
				a.Scene = c.ID
				a.Frames, err = c.play(actions)
			}
			return err
		}
	}

	return fmt.Errorf("unknown scene %.40q", id)
}
