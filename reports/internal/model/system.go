package model

import (
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
)

// SystemOf is [analysis.SystemOf] for an arm of the study.
func (s *Study) SystemOf(a *Arm) result.System { return analysis.SystemOf(&s.Manifest, &a.Arm) }
