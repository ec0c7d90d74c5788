package main

import (
	"encoding"
	"errors"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/versus"
)

// scenarioKeyPaths returns the path of every leaf key in a scenario file, such as ["load", "rate"].
func scenarioKeyPaths(t reflect.Type, path []string) (paths [][]string) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return [][]string{path}
	}
	for f := range t.Fields() {
		if f := f; f.IsExported() {
			name, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
			paths = append(paths, scenarioKeyPaths(f.Type, slices.Concat(path, strings.Fields(name)))...)
		}
	}
	return paths
}

// Package versus, which compares results, must not import the scenario type (see docs/architecture.md). This test
// therefore checks that the package reports a difference in each scenario key.
func TestCompareReportsEveryDifferingScenarioKey(t *testing.T) {
	race.SkipSequential(t)
	dir := filepath.Join(t.TempDir(), "result")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 2, Noops: 1, RatePS: 50}); err != nil {
		t.Fatal(err)
	}

	storedResult, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	// resultWith returns a copy of the stored result whose scenario sets only the key at path.
	resultWith := func(path []string, value any) *result.Result {
		for _, name := range slices.Backward(path) {
			value = map[string]any{name: value}
		}
		r := *storedResult
		r.Summary.Arms = slices.Clone(r.Summary.Arms[:1])
		r.Summary.Arms[0].Config, _ = value.(map[string]any)
		return &r
	}

	// Differences in these keys are not reported. The exceptions placement, vars and routing are reported from the
	// result's manifest instead, which the tests of package versus cover. For load.allow_misses, a comparison
	// reports its effect: whether there was an automatic preload. saturation.start only skips rates, and
	// capacity.check_one_in is reported in words.
	unreportedKeys := strings.Fields("name description seed runs budget precision interleave axes require_stable " +
		"open.tail_max exchange.heartbeat_max placement vars routing load.allow_misses saturation.start " +
		"capacity.check_one_in allow_volatile all_ops")
	incomparableKeys := strings.Fields("nodes system load link links client_link sync_delay disk_delay " +
		"slow_follower course regions round_trips clients lost_region closed.saturate closed.batch safety new_key " +
		"host_bandwidth thresholds") // a result does not store them with its arms

	for _, path := range append(scenarioKeyPaths(reflect.TypeFor[scenario.Scenario](), nil), []string{"new_key"}) {
		key := strings.Join(path, ".")
		incomparable := slices.Contains(incomparableKeys, path[0]) || slices.Contains(incomparableKeys, key)
		c, err := versus.Compare(resultWith(path, "old"), []*result.Result{resultWith(path, "new")}, versus.Options{})
		var conditionsErr *versus.ConditionsError
		text := ""
		switch {
		case errors.As(err, &conditionsErr):
			text = err.Error()
			if !incomparable {
				t.Errorf("Compare refused results that differ in %s: give the key a role, or add it to incomparableKeys", key)
			}
		case err != nil:
			t.Fatal(err)
		case incomparable && !slices.Contains(unreportedKeys, key):
			t.Errorf("Compare accepted results that differ in %s, want a ConditionsError", key)
		default:
			text = c.Text()
		}
		if isReported := strings.Contains(text, key+" new, not old"); isReported == slices.Contains(unreportedKeys, key) {
			t.Errorf("key %s: difference reported = %v, want true unless the key is in unreportedKeys; output:\n%s", key,
				isReported, text)
		}
	}
}
