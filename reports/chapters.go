package reports

import (
	"github.com/raftmark/raftmark/reports/internal/chapter/closedloop"
	"github.com/raftmark/raftmark/reports/internal/chapter/elections"
	"github.com/raftmark/raftmark/reports/internal/chapter/operational"
	"github.com/raftmark/raftmark/reports/internal/chapter/safety"
	"github.com/raftmark/raftmark/reports/internal/chapter/saturation"
	"github.com/raftmark/raftmark/reports/internal/chapter/transports"
	"github.com/raftmark/raftmark/reports/internal/chapter/trials"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// chapterOf returns the experiment-specific report content for a result. It is the only function that lists all kinds
// of experiment.
func chapterOf(s *model.Study) (layout.Chapter, error) {
	switch {
	case elections.Is(s):
		return elections.Chapter(s)
	case transports.Is(s):
		return transports.Chapter(s)
	case safety.Is(s):
		return safety.Chapter(s), nil
	case saturation.Is(s):
		return saturation.Chapter(s)
	case operational.Is(s):
		return operational.Chapter(s)
	case closedloop.Is(s):
		return closedloop.Chapter(s)
	default:
		return trials.Chapter(s)
	}
}
