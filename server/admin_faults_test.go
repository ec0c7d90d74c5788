package server

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// startSingle starts a single-node cluster with its log on disk. If change is not nil, it is applied to the
// configuration before the node starts.
func startSingle(t *testing.T, change func(*Config)) *Node {
	t.Helper()
	nodes := startCluster(t, 1, func(c *Config) {
		c.LogStorage = StoragePebble
		c.Raft.SnapshotLogBytes = -1
		if change != nil {
			change(c)
		}
	})
	return nodes[1]
}

// withFaults enables fault injection through the admin port.
func withFaults(c *Config) { c.EnableFaults = true }

// adminCall makes a request to the admin port.
func adminCall(t *testing.T, n *Node, method, path, body string) (status int, text string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, "http://"+n.AdminAddr()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
	defer func() { _ = response.Body.Close() }()
	reply, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(reply)
}

// newRedisClient returns a Redis client that does not retry.
func newRedisClient(t *testing.T, n *Node) *redis.Client {
	t.Helper()
	c := redis.NewClient(&redis.Options{
		Addr:            n.ClientAddr(),
		MaxRetries:      -1,
		ReadTimeout:     waitLimit,
		WriteTimeout:    waitLimit,
		DisableIdentity: true,
	})
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// diskRulesOf returns the disk fault rules that the admin port reports.
func diskRulesOf(t *testing.T, n *Node) []faultfs.RuleState {
	t.Helper()
	status, text := adminCall(t, n, http.MethodGet, "/faults", "")
	var reply FaultsAnswer
	if err := json.Unmarshal([]byte(text), &reply); err != nil || status != http.StatusOK || reply.Node != 1 {
		t.Fatalf("GET /faults = %d, %s, %v", status, text, err)
	}
	return reply.Rules
}

func TestFaultEndpointsRequireEnableFaults(t *testing.T) {
	n := startSingle(t, nil)
	for path, method := range map[string]string{"/faults": http.MethodGet, "/faults/disk": http.MethodPost} {
		status, text := adminCall(t, n, method, path, `{"rules":[{"op":"sync","action":"stall"}]}`)
		if status != http.StatusNotFound || !strings.Contains(text, "--enable-faults") {
			t.Errorf("%s %s = %d, %s, want 404 with the flag's name", method, path, status, text)
		}
	}
	if status, _ := adminCall(t, n, http.MethodDelete, "/faults/disk", ""); status != http.StatusNotFound {
		t.Errorf("DELETE = %d, want 404", status)
	}
}

// No write is acknowledged while the disk is stalled. Pending writes complete once the stall is cleared.
func TestAdminPortInjectsDiskStall(t *testing.T) {
	n := startSingle(t, withFaults)
	c := newRedisClient(t, n)
	if err := c.Set(t.Context(), "before", "1", 0).Err(); err != nil {
		t.Fatal(err)
	}
	if rules := diskRulesOf(t, n); len(rules) != 0 {
		t.Fatalf("got the fault rules %v at startup, want none", rules)
	}

	status, text := adminCall(t, n, http.MethodPost, "/faults/disk",
		`{"rules":[{"op":"sync","path":"log/","action":"stall"}]}`)
	if status != http.StatusOK || !strings.Contains(text, `"action": "stall"`) {
		t.Fatalf("POST = %d, %s", status, text)
	}

	setResult := make(chan error, 1)
	go func() { setResult <- c.Set(t.Context(), "during", "2", 0).Err() }()
	poll.Until(t, "a sync is stalled", func() bool { r := diskRulesOf(t, n)[0]; return r.Hits > 0 && r.Waiting > 0 })
	select {
	case err := <-setResult:
		t.Fatalf("SET returned during the stall: %v", err)
	case <-time.After(50 * time.Millisecond):
	}
	if status, text := adminCall(t, n, http.MethodDelete, "/faults/disk", ""); status != http.StatusOK {
		t.Fatalf("DELETE = %d, %s", status, text)
	}
	if err := <-setResult; err != nil {
		t.Errorf("SET after the stall was cleared: %v", err)
	}
	if rules := diskRulesOf(t, n); len(rules) != 0 {
		t.Errorf("got the fault rules %v after DELETE, want none", rules)
	}
}

func TestInvalidFaultRulesAreRejected(t *testing.T) {
	n := startSingle(t, withFaults)
	for want, body := range map[string]string{
		"rules[0].op":                 `{"rules":[{"op":"flush","action":"stall"}]}`,
		"rules[1].delay: 0s, want":    `{"rules":[{"op":"sync","action":"stall"},{"op":"sync","action":"delay"}]}`,
		`is not a duration`:           `{"rules":[{"op":"sync","action":"delay","delay":"soon"}]}`,
		`unknown field \"path_part\"`: `{"rules":[{"op":"sync","action":"stall","path_part":"x"}]}`,
		"rules: none, want":           `{"rules":[]}`,
	} {
		if status, text := adminCall(t, n, http.MethodPost, "/faults/disk", body); status != http.StatusBadRequest ||
			!strings.Contains(text, want) {
			t.Errorf("POST %s = %d, %s, want 400 with %q", body, status, text, want)
		}
	}
	if rules := diskRulesOf(t, n); len(rules) != 0 {
		t.Errorf("got the rules %v after invalid requests, want none", rules)
	}
}

func TestStopReleasesInjectedStall(t *testing.T) {
	n := startSingle(t, withFaults)
	if err := n.faults.Add(faultfs.Rule{Op: faultfs.Sync, Action: faultfs.Stall}); err != nil {
		t.Fatal(err)
	}

	c := newRedisClient(t, n)
	go func() { _ = c.Set(t.Context(), "key", "value", 0).Err() }()
	poll.Until(t, "a sync is stalled", func() bool { return n.faults.Rules()[0].Waiting > 0 })
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()

	stopResult := make(chan error, 1)
	go func() { stopResult <- n.Stop(ctx) }()
	select {
	case err := <-stopResult:
		if err != nil {
			t.Error(err)
		}
	case <-ctx.Done():
		t.Fatal("the node did not stop")
	}
}
