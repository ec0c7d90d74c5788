package main

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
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

// revision returns etcd's revision from a linearizable read, or 0 for raftmark.
func (c *cluster) revision(ctx context.Context) (int64, error) {
	if c.plant.Via != viaMetrics {
		return 0, nil
	}
	var body struct {
		Header struct {
			Revision int64 `json:",string"`
		}
	}
	if err := c.post(ctx, leader, "kv/range", `{"key": "AA=="}`, &body); err != nil {
		return 0, fmt.Errorf("read etcd's revision: %w", err)
	}
	return body.Header.Revision, nil
}

// prepareEtcd plants the causes that an operator leaves behind, and writes the data for a defragmentation.
func (c *cluster) prepareEtcd(ctx context.Context) (err error) {
	f := c.plant.Outside
	switch {
	case f.Alarm:
		err = c.post(ctx, leader, "maintenance/alarm", `{"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1}`, nil)
	case f.Unstarted: // etcd refuses until its members have been connected for 5 s
		_, _ = await.Until(ctx, runMax/2, func() bool {
			err = c.post(ctx, leader, "cluster/member/add", `{"peerURLs": ["http://127.0.0.1:1"]}`, nil)
			return err == nil
		})
	}
	for i := 0; i < f.Defrag && err == nil; i++ {
		value := base64.StdEncoding.EncodeToString(make([]byte, 1<<20))
		err = c.post(ctx, leader, "kv/put", fmt.Sprintf(`{"key": "%04d", "value": %q}`, i, value), nil)
	}
	return err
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
	if err = cmp.Or(err, streams.Wait()); ctx.Err() != nil {
		return nil
	}
	return err
}
