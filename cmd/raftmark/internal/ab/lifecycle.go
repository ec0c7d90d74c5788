package ab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
)

// clusters holds the clusters of one [Block]. An element is nil if that cluster failed to start.
type clusters [arms]Cluster

// start starts the three clusters concurrently. The start order and the directory assignment are randomized to avoid
// bias toward any arm.
func (r *runner) start(ctx context.Context) (started clusters, err error) {
	var errs [arms]error
	var wg sync.WaitGroup
	for position, arm := range r.random.Perm(int(arms)) {
		starter := r.Base
		if Arm(arm) == New {
			starter = r.New
		}
		wg.Go(func() {
			c, err := starter(ctx, filepath.Join(r.Dir, fmt.Sprintf("cluster-%d", position+1)))
			errs[arm] = err
			if err == nil {
				started[arm], errs[arm] = c, r.preload(ctx, c)
			}
		})
	}

	wg.Wait()
	return started, firstError(errs)
}

// stop stops the clusters of a block. cause is the block's error, if any. If a cluster failed, the logs are kept.
func (r *runner) stop(ctx context.Context, all clusters, cause error) error {
	err := all.each(func(_ Arm, c Cluster) error { return c.Close() })
	if _, failed := errors.AsType[*ArmError](cause); failed && ctx.Err() == nil {
		return cause
	}
	if err = errors.Join(err, os.RemoveAll(r.Dir)); err != nil {
		return err
	}
	return cause
}

// each calls do concurrently for all running clusters.
func (all clusters) each(do func(Arm, Cluster) error) error {
	var errs [arms]error
	var wg sync.WaitGroup
	for arm, c := range all {
		if c != nil {
			wg.Go(func() { errs[arm] = do(Arm(arm), c) })
		}
	}
	wg.Wait()
	return firstError(errs)
}

// firstError returns the first error in [Arm] order, so that a failure is attributed to the candidate build only if the
// baseline build succeeded.
func firstError(errs [arms]error) error {
	for arm, err := range errs {
		if err != nil {
			return blame(Arm(arm), err)
		}
	}
	return nil
}
