package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/await"
)

const (
	// goneWithin bounds the time from a pod's delete request until its processes have exited.
	goneWithin = time.Minute
	// backWithin bounds the wait for the replacement pod, whose volume may have to move to another host.
	backWithin = 5 * time.Minute
	// backEvery is the polling interval for the replacement pod. probeEvery is the polling interval for the deleted pod.
	backEvery  = 200 * time.Millisecond
	probeEvery = time.Millisecond
)

// ExpectReturn verifies that the host is a pod that Kubernetes recreates with its data after a deletion. Afterwards,
// other hosts use the pod's DNS name, because its IP address will change.
func (c *Client) ExpectReturn(ctx context.Context) error {
	now, err := c.options.askPod(ctx, podLook, c.host)
	switch {
	case err != nil:
		return c.wrapError(podLook, err)
	case !now.comesBack():
		return fmt.Errorf("host %s: the pod does not belong to a StatefulSet that would recreate it", c.host.Name)
	case !now.keeps(c.hello.Dir):
		return fmt.Errorf("host %s: %s would be deleted with the pod; put it on a persistent volume, such as from a "+
			"volumeClaimTemplate", c.host.Name, c.hello.Dir)
	}

	c.uid = now.Metadata.UID
	if c.host.Address == "" {
		return c.call("name", nil, &c.host.Address)
	}
	return nil
}

// name returns this host's DNS name, which is independent of its address.
func (s *server) name() (string, error) {
	names, err := net.LookupAddr(address())
	for _, name := range names {
		name = strings.TrimSuffix(name, ".")
		if strings.Contains(name, ".") {
			return name, nil
		}
	}
	return "", errors.Join(errors.New("the pod has no DNS name: its StatefulSet needs a headless Service"), err)
}

// Delete deletes the host's pod and waits until its processes have exited. It returns the times of the request and of
// the exit. Call ExpectReturn first.
//
// The session directory is kept until the replacement pod takes it over. Otherwise the old agent, which may outlive its
// connection, would remove the directory while the new pod uses it.
func (c *Client) Delete(ctx context.Context) (commanded, gone time.Duration, err error) {
	if err := c.call("keep", true, nil); err != nil {
		return 0, 0, err
	}

	_, was, err := c.facts()
	if err != nil {
		return 0, 0, err
	}

	felt, err := c.open("clock", nil, nil)
	if err != nil {
		return 0, 0, err
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	late := time.AfterFunc(goneWithin, func() { cancel(fmt.Errorf("its processes did not exit in %v", goneWithin)) })
	defer late.Stop()
	defer context.AfterFunc(ctx, func() { _ = felt.Close(); _ = felt.SetDeadline(time.Now()) })()

	ordered := make(chan struct{})
	commanded = c.clock.Now()
	go func() {
		defer close(ordered)
		if _, err := c.options.askPod(ctx, podDelete, c.host); err != nil {
			cancel(err)
		}
	}()

	// All processes of a pod exit at the same instant, so the node was running for as long as the agent responded.
	var word [8]byte
	for err == nil {
		gone = c.clock.Now()
		if _, err = felt.Write(word[:1]); err == nil {
			_, err = io.ReadFull(felt, word[:])
		}
		if err == nil {
			err = await.Pause(ctx, probeEvery)
		}
	}

	if ctx.Err() == nil {
		<-ordered
	}
	if ctx.Err() != nil {
		_ = c.call("keep", c.kept.Load(), nil) // fails if the pod was deleted despite the cancellation
		return 0, 0, c.wrapError(podDelete, context.Cause(ctx))
	}

	<-c.Lost()
	c.before = was
	c.deleted.Store(true)
	return commanded, gone, nil
}

// Deleted reports whether the host is a deleted pod that awaits its replacement.
func (c *Client) Deleted() bool { return c.deleted.Load() }

// Return connects to the pod that replaced the deleted one. The stored files keep their paths.
func (c *Client) Return(ctx context.Context) (*Client, error) {
	late := errors.New("late")
	ctx, cancel := context.WithTimeoutCause(ctx, backWithin, late)
	defer cancel()

	for why := ""; ; {
		now, err := c.options.askPod(ctx, podLook, c.host)
		if err == nil {
			why = now.lacks()
		}
		if err == nil && why == "" && now.Metadata.UID != c.uid {
			var next *Client
			if next, err = c.next(ctx, now.Metadata.UID); err == nil {
				return next, nil
			}
		}
		if err != nil && ctx.Err() == nil { // the error may be transient
			why = err.Error()
		}
		if err = await.Pause(ctx, backEvery); errors.Is(err, late) {
			err = fmt.Errorf("not ready within %v: %s", backWithin, why)
		}
		if err != nil {
			return nil, fmt.Errorf("host %s: wait for the replacement pod: %w", c.host.Name, err)
		}
	}
}

// next connects to the agent of the replacement pod, which resumes in the same session directory.
func (c *Client) next(ctx context.Context, uid string) (*Client, error) {
	h := c.host
	h.Dir = c.hello.Dir
	next, err := startAgent(ctx, h, c.options, nil) // only ssh hosts need the compressed builds
	if err != nil {
		return nil, err
	}
	next.warnings = c.warnings
	next.uid = uid
	next.program = c.program
	next.hello.Program = c.hello.Program
	next.before = c.before
	next.kept.Store(c.kept.Load())

	if err := next.call("keep", c.kept.Load(), nil); err != nil {
		end(next.conn)
		return nil, err
	}
	return next, nil
}
