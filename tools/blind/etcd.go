package main

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/internal/await"
)

// post sends a request to the JSON gateway of a member. It decodes the reply into out, or discards it if out is nil.
func (c *cluster) post(ctx context.Context, to role, path, body string, out any) error {
	url := "http://" + c.addresses(clientPort, c.members(to)...)[0] + "/v3/" + path
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Close = true

	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = reply.Body.Close() }()

	switch {
	case reply.StatusCode != http.StatusOK:
		return fmt.Errorf("POST %s: got %s", url, reply.Status)
	case out != nil:
		return json.NewDecoder(reply.Body).Decode(out)
	}

	_, err = io.Copy(io.Discard, reply.Body)
	return err
}

// retry repeats an idempotent request that fails, as it can on a busy host.
func (c *cluster) retry(ctx context.Context, to role, path, body string, out any) (err error) {
	_, _ = await.Until(ctx, runMax/4, func() bool {
		ctx, cancel := context.WithTimeout(ctx, runMax/8)
		defer cancel()
		err = c.post(ctx, to, path, body, out)
		return err == nil
	})
	return err
}

// header is the header of etcd's replies.
type header struct {
	Member   string `json:"member_id"`
	Revision int64  `json:",string"`
}

func (c *cluster) read(ctx context.Context, from role, serializable bool) (header, error) {
	var body struct{ Header header }
	err := c.retry(ctx, from, "kv/range", fmt.Sprintf(`{"key": "AA==", "serializable": %t}`, serializable), &body)
	return body.Header, err
}

// revision returns etcd's revision, or 0 for raftmark. The read is linearizable unless the leader was killed.
func (c *cluster) revision(ctx context.Context) (int64, error) {
	if c.plant.Via != viaMetrics {
		return 0, nil
	}
	from := leader
	if !c.Running(c.leader) {
		from = otherFollower
	}
	h, err := c.read(ctx, from, from != leader)
	if err != nil {
		return 0, fmt.Errorf("read etcd's revision: %w", err)
	}
	return h.Revision, nil
}

// prepareEtcd plants the causes that an operator leaves behind, and writes the data for a defragmentation.
func (c *cluster) prepareEtcd(ctx context.Context) (err error) {
	f := c.plant.Outside
	switch {
	case f.Alarm:
		err = c.post(ctx, leader, "maintenance/alarm", `{"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1}`, nil)
	case f.Unstarted:
		err = c.addMember(ctx, "127.0.0.1:1")
	case f.Replaced:
		err = c.replaceFollower(ctx)
	}
	value := base64.StdEncoding.EncodeToString(make([]byte, 1<<20))
	for i := 0; i < f.Defrag && err == nil; i++ {
		err = c.retry(ctx, leader, "kv/put", fmt.Sprintf(`{"key": "%04d", "value": %q}`, i, value), nil)
	}
	return err
}

func (c *cluster) addMember(ctx context.Context, peer string) error {
	return c.post(ctx, leader, "cluster/member/add", fmt.Sprintf(`{"peerURLs": ["http://%s"]}`, peer), nil)
}

// replaceFollower removes a follower, and starts a new member with an empty directory at its address. The other members
// keep the removed member's series in their metrics.
func (c *cluster) replaceFollower(ctx context.Context) error {
	id := c.members(follower)[0]
	old, err := c.read(ctx, follower, false)
	if err != nil {
		return err
	}
	if _, _, err := c.Kill(ctx, id); err != nil {
		return err
	}
	if err := c.post(ctx, leader, "cluster/member/remove", fmt.Sprintf(`{"ID": %q}`, old.Member), nil); err != nil {
		return err
	}
	if err := c.addMember(ctx, c.addresses(etcdPeerPort, id)[0]); err != nil {
		return err
	}

	// The new member can ask either peer for the member list. A linearizable read waits until the list is current.
	if _, err := c.read(ctx, otherFollower, false); err != nil {
		return err
	}

	c.args = append(c.args, "--initial-cluster-state", "existing")
	if err := errors.Join(os.RemoveAll(c.nodes[id-1].Path("data")), c.Restart(ctx, id)); err != nil {
		return err
	}
	return c.AwaitCaughtUp(ctx)
}

// occupyEtcd keeps a follower busy with defragmentations or watches until ctx is done.
func (c *cluster) occupyEtcd(ctx context.Context) (err error) {
	const perStream = 10
	var streams errgroup.Group
	for range c.plant.Outside.Watchers / perStream {
		body := strings.Repeat(`{"create_request": {"key": "AA==", "range_end": "AA=="}}`, perStream)
		streams.Go(func() error { return c.post(ctx, follower, "watch", body, nil) })
	}
	for c.plant.Outside.Defrag > 0 && err == nil && await.Pause(ctx, time.Second) == nil {
		err = c.post(ctx, follower, "maintenance/defragment", "{}", nil)
	}
	err = cmp.Or(err, streams.Wait())
	if ctx.Err() != nil {
		return nil
	}
	return err
}
