package effects_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// gridArms returns the arm names for all combinations of the values of two settings.
func gridArms(rowValues, columnValues []string) (arms []string) {
	for _, row := range rowValues {
		for _, column := range columnValues {
			arms = append(arms, fmt.Sprintf("inflight_messages_max=%s,message_entries_max=%s", row, column))
		}
	}
	return arms
}

func TestTwoNumericAxesProduceConfigMap(t *testing.T) {
	t.Parallel()
	arms := gridArms([]string{"1", "4", "64"}, []string{"4", "4096"})
	dir := reporttest.WriteTrials(t, resulttest.Options{Arms: arms, Trials: 2, Noops: 1, RatePS: 200, SteadyS: 3, Runs: 3})
	reporttest.Render(t, dir)
	reporttest.Golden(t, *update, "config-map.golden.svg", reporttest.Read(t, dir, "report", "figures", "config-map.svg"))
	data := reporttest.Read(t, dir, "report", "figures", "config-map.csv")
	for _, want := range []string{"panel,message_entries_max,inflight_messages_max,value,low,high",
		"p50 latency,4096,64,", "leader-kill outage,4,1,"} {
		if !strings.Contains(data, want) {
			t.Errorf("the CSV data does not contain %q:\n%s", want, data)
		}
	}
}

// If the arms do not form a grid, the configuration map (a heat map over two settings) would put them into the wrong
// cells.
func TestConfigMapRequiresGridOfArms(t *testing.T) {
	need.FullSuite(t)
	for name, arms := range map[string][]string{
		"one setting":             {"nodes=1", "nodes=2", "nodes=3", "nodes=4", "nodes=5", "nodes=6"},
		"too few arms":            gridArms([]string{"1", "4"}, []string{"4", "64"}),
		"single row":              gridArms([]string{"1"}, []string{"1", "2", "3", "4", "5", "6"}),
		"arm with other settings": append(gridArms([]string{"1", "4", "64"}, []string{"4", "64"}), "nodes=3,transport=tcp"),
		"non-numeric":             {"a=x,b=1", "a=y,b=1", "a=x,b=2", "a=y,b=2", "a=x,b=3", "a=y,b=3"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := reporttest.WriteTrials(t, resulttest.Options{Arms: arms, Trials: 1, Noops: 1, RatePS: 50, SteadyS: 1})
			reporttest.Render(t, dir)
			if _, err := os.Stat(filepath.Join(dir, "report", "figures", "config-map.svg")); !os.IsNotExist(err) {
				t.Errorf("stat of config-map.svg: got %v, want a not-exist error", err)
			}
		})
	}
}
