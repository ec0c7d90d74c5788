package fault

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// PodDeleter is a [Cluster] whose nodes run in pods that are recreated after deletion.
type PodDeleter interface {
	// DeletePod deletes the node's pod. It returns the times at which the deletion was requested and the pod's processes
	// exited. A later Restart waits for the replacement pod.
	DeletePod(ctx context.Context, node uint64) (commanded, gone time.Duration, err error)
}

// podDelete deletes the leader's pod.
type podDelete struct{ kill }

func (f *podDelete) Inject(ctx context.Context, c Cluster) (Injection, error) {
	pods, ok := c.(PodDeleter)
	if !ok {
		return Injection{}, errors.New("the nodes do not run in pods")
	}
	commanded, gone, err := pods.DeletePod(ctx, f.node)
	if err != nil {
		return Injection{}, fmt.Errorf("delete the pod of node %d: %w", f.node, err)
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: gone}, nil
}
