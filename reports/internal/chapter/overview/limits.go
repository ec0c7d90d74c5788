package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
)

// limits returns one caution for each limit of the benchmark that may have lowered the part's throughput.
func (p Part) limits() (cautions []string) {
	if layout.SidesOf(p.Study) != nil { // the part's own cautions have them, for each system
		return nil
	}

	for _, code := range limitCodes() {
		i := slices.IndexFunc(p.Summary.Findings, func(f result.Finding) bool { return f.Code == code })
		if i >= 0 {
			f := p.Summary.Findings[i]
			f.Run = 0
			cautions = append(cautions, format.Titled(f.String())+".")
		}
	}
	return cautions
}

func limitCodes() []result.FindingCode {
	return []result.FindingCode{
		finding.GeneratorLimit, finding.DriverLimit, finding.SearchRangeLimit, finding.SearchDiskLimit, finding.DiskFull,
	}
}
