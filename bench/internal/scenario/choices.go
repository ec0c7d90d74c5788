package scenario

import (
	"strings"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/server"
)

// normalizeFields gives the fixed choices in the fields of s their canonical spelling.
func (s *Scenario) normalizeFields() {
	choice.Normalize(s)
	if s.Placement != PlacementTestbed { // a system file chooses its own name
		s.System = strings.ToLower(s.System)
	}
}

// normalize is normalizeFields for a decoded file. It includes the node settings and the axes.
func (s *Scenario) normalize() {
	s.normalizeFields()
	for key, text := range s.Node {
		s.Node[key] = nodeSpelling(key, text)
	}
	for key, values := range s.Axes {
		s.Axes[key] = s.axisSpelling(key, values)
	}
}

// nodeSpelling returns the canonical spelling of the value of a node setting.
func nodeSpelling(key, text string) string {
	return choice.Spelling(text, func(text string) (c server.Config, err error) {
		err = settings.Set(&c, key, text, false)
		return c, err
	})
}

// axisSpelling returns the canonical spelling of the values of an axis.
func (s Scenario) axisSpelling(key string, values []string) (canonical []string) {
	for _, value := range values {
		canonical = append(canonical, choice.Spelling(value, func(text string) (Scenario, error) {
			varied := s.Clone()
			err := varied.Set(key, text)
			return varied, err
		}))
	}
	return canonical
}
