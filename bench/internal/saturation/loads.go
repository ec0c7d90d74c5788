package saturation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
)

// preload writes the keys of the workload, if it needs them. All attempts then continue this one load.
func (r *search) preload(ctx context.Context) error {
	o := r.LoadOptions()
	if !o.Workload.Preload {
		return nil
	}
	o.Warmup = 0
	o.Duration = time.Nanosecond

	r.preloaded = r.AddLoad("point1", "", o)
	_, recorder := r.tracing(o, r.preloaded)
	generator, err := loadgen.New(o, r.Target, recorder)
	if err != nil {
		return err
	}

	endPreload := r.BeginPreload(ctx, generator)
	err = generator.Run(ctx)
	endPreload()
	if err != nil {
		return err
	}
	r.previous = generator
	return r.rest(ctx)
}

// nextLoad returns the operations of the next attempt, and the history in which they are checked.
func (r *search) nextLoad(p *heldPoint) (o loadgen.Options, checked *loadgen.Trace) {
	o = r.LoadOptions()
	if r.preloaded != nil {
		return o, r.preloaded
	}

	number := uint64(len(r.points) + 1)
	o.Seed = rand.New(rand.NewPCG(r.Seed, number)).Uint64()
	// Each attempt has its own keys. They sort after the earlier ones, or a sequential load would cause compactions.
	o.Workload.KeyPrefix = fmt.Sprintf("%06x.%03d:", loadgen.RunID(r.Seed), number)
	return o, r.AddLoad(fmt.Sprintf("point%d", number), scenario.Rate(p.rate).String(), o)
}

// tracing returns the trace of one attempt, and a recorder that fills both it and the checked history.
func (r *search) tracing(o loadgen.Options, checked *loadgen.Trace) (*loadgen.Trace, loadgen.Recorder) {
	own := r.NewTrace(o.Seed)
	switch {
	case r.Scenario.Saturation.Confirm > 0:
		return own, loadgen.Tee(own, r.SampleKeys(checkedOneIn, checked))
	case r.preloaded != nil:
		return own, loadgen.Tee(own, checked)
	}
	return checked, checked
}

// readsWholeState reports whether the attempt needs [wholeState] to read the keys of earlier attempts.
func (p *heldPoint) readsWholeState() bool {
	w := p.workload
	return !w.Preload && (w.KeyDist == loadgen.KeysSequential || w.KeyDist == loadgen.KeysHashed)
}
