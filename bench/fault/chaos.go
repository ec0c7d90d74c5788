package fault

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/await"
)

const (
	// chaosFaults is the number of faults in a chaos trial.
	chaosFaults = faultkind.ChaosFaults
	// chaosHoldMin and chaosHoldMax bound the duration of each fault.
	chaosHoldMin = 100 * time.Millisecond
	chaosHoldMax = faultkind.ChaosHoldMax
	// chaosHealWithin is the timeout for healing one fault. Healing continues even if the trial is canceled.
	chaosHealWithin = 30 * time.Second
	// chaosCalmWithin bounds the wait, after each fault, for a leader and for all nodes to catch up.
	chaosCalmWithin = 60 * time.Second
)

// chaosKinds returns the fault kinds that a chaos trial chooses from. Each consists of a single step.
func chaosKinds() []string {
	var kinds []string
	for _, kind := range faultkind.Names() {
		if t := faultkind.TraitsOf(kind); !t.Mixed && !t.Lab && !t.Pods && !t.Power && kind != faultkind.NoOp {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// chaosStep is one fault of the sequence.
type chaosStep struct {
	kind string
	hold time.Duration
	seed uint64
}

// chaos injects a sequence of other faults, chosen by the seed. Each fault is healed and all nodes catch up before the
// next one starts, so that overlapping faults cannot cause a loss of quorum. Inject runs the whole sequence, and
// returns an error if any fault does not take effect.
type chaos struct {
	victim
	options Options
	plan    []chaosStep
	done    int // number of faults that took effect and were healed
}

func newChaos(o Options) *chaos {
	random := rand.New(rand.NewPCG(o.Seed, 0x6368616f73))
	kinds := chaosKinds()
	random.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	f := &chaos{options: o}
	for _, kind := range kinds[:chaosFaults] {
		f.plan = append(f.plan, chaosStep{
			kind: kind,
			hold: chaosHoldMin + time.Duration(random.Int64N(int64(chaosHoldMax-chaosHoldMin))),
			seed: random.Uint64(),
		})
	}
	return f
}

func (f *chaos) Inject(ctx context.Context, c Cluster) (Injection, error) {
	all := Injection{Node: f.node}
	var names []string
	for i, step := range f.plan {
		one, err := f.step(ctx, c, step)
		if err != nil {
			return Injection{}, fmt.Errorf("fault %d of seed %d, %s: %w", i+1, f.options.Seed, step.kind, err)
		}
		if i == 0 {
			all.Commanded = one.Commanded
			all.Effective = one.Effective
		}
		all.Steps = append(all.Steps, one.Steps...)
		names = append(names, one.Note)
		f.done++
	}

	all.Note = fmt.Sprintf("seed %d: %s", f.options.Seed, strings.Join(names, ", "))
	return all, nil
}

// step injects one fault and always heals it. The returned injection lists its steps.
func (f *chaos) step(ctx context.Context, c Cluster, step chaosStep) (one Injection, err error) {
	options := f.options
	options.Seed = step.seed
	inner, err := New(step.kind, options)
	if err != nil {
		return Injection{}, err
	}
	if err := inner.Prepare(ctx, c); err != nil {
		return Injection{}, err
	}
	if one, err = inner.Inject(ctx, c); err != nil {
		return Injection{}, err
	}

	one.Note = fmt.Sprintf("%s of node %d for %v", step.kind, one.Node, step.hold.Round(time.Millisecond))
	one.Steps = append(one.Steps, Hits(step.kind, one.Node, c.Members(), one.Effective)...)
	if err = inner.Check(ctx, c); err == nil {
		err = await.Pause(ctx, step.hold)
	}

	healed := c.Now()
	if healErr := healWithin(ctx, inner, c); err != nil || healErr != nil {
		return Injection{}, errors.Join(err, healErr)
	}
	one.Steps = append(one.Steps, Heals(step.kind, one.Node, c.Members(), healed)...)
	calm, cancel := context.WithTimeout(ctx, chaosCalmWithin)
	defer cancel()
	return one, c.AwaitCaughtUp(calm)
}

// healWithin heals f with a timeout, even if ctx is canceled.
func healWithin(ctx context.Context, f Fault, c Cluster) error {
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), chaosHealWithin,
		fmt.Errorf("not healed within %v", chaosHealWithin))
	defer cancel()
	return f.Heal(ctx, c)
}

// Check verifies that all faults of the sequence took effect. Inject has already checked each one.
func (f *chaos) Check(context.Context, Cluster) error {
	if f.done < len(f.plan) {
		return fmt.Errorf("%d of %d faults in the sequence took effect", f.done, len(f.plan))
	}
	return nil
}

func (*chaos) Heal(context.Context, Cluster) error { return nil }
