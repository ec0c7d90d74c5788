package steady

import (
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// fecTable lists what forward error correction cost and repaired, for the arms that used it.
func fecTable(s *model.Study) *table.Table {
	t := s.Table("Forward error correction between all nodes. Unrepaired packets are left to QUIC, and so are all losses "+
		"on a congested path. Overhead is the share of headers and repair packets in the bytes sent.", 0,
		"protected packets", "repair packets", "overhead", "repaired", "unrepaired", "of which congested")
	for _, a := range s.Arms {
		if w := a.Wire; w != nil && w.FEC != nil {
			f := w.FEC
			overhead := float64(f.OverheadBytes) / (w.Bytes * float64(w.Commits))
			a.Row(t, format.Count(f.SourcePackets), format.Count(f.RepairPackets),
				table.Of(format.Significant(100*overhead)+"%"), format.Count(f.Repaired), format.Count(f.Unrepaired),
				format.Count(f.Congested))
		}
	}
	return t
}
