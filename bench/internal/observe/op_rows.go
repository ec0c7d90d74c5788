package observe

import (
	"github.com/raftmark/raftmark/bench/oprow"
	"github.com/raftmark/raftmark/bench/result"
)

// WriteOps writes all operations of a run, or else the sample that r selects.
func WriteOps(
	out *result.OpsWriter, arm Clock, ops Ops, regions ClientRegions, r Resolution, labels Labels, all bool,
) error {
	ratio := r.Sampler()
	for e := range ops.All() {
		oneIn := 1
		if !all {
			oneIn = ratio(e.Intended)
		}
		if e.Seq%uint64(oneIn) != 0 {
			continue
		}

		labels = labels.since(e.Intended)
		row := oprow.Of(e, arm.offset)
		row.Arm, row.Run, row.Phase, row.Step = arm.Name, arm.Run, labels[0].Phase, labels[0].Step
		row.UnixUs = arm.UnixUs(e.Intended)
		row.SampledOneIn = oneIn
		row.Region = regions.nameOf(e)
		if err := out.Write(row); err != nil {
			return err
		}
	}

	if all {
		return out.Sync()
	}
	return nil
}
