package plot_test

import (
	"fmt"
	"os"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
)

// This example charts the outage after each leader kill in a stored result, and writes the chart as SVG and CSV.
func ExampleOutageCDF() {
	stored, err := result.Open("../../bench/result/testdata/standard")
	if err != nil {
		fmt.Println(err)
		return
	}

	var arms []plot.CDFArm
	for _, arm := range stored.Summary.Arms {
		var outages []float64
		for _, trial := range stored.Trials {
			if trial.Arm == arm.Name && trial.Kind == result.KindLeaderKill {
				outages = append(outages, trial.OutageMs)
			}
		}
		arms = append(arms, plot.CDFArm{Label: arm.Name, Outages: stat.Sorted(outages)})
	}

	figure := plot.OutageCDF("outages", "leader-kill", arms, 0)

	dir, err := os.MkdirTemp("", "figures")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer os.RemoveAll(dir)

	if err := plot.WriteVectors(dir, []plot.Figure{figure}); err != nil {
		fmt.Println(err)
	}
	files, err := os.ReadDir(dir)
	if err != nil {
		fmt.Println(err)
	}

	for _, file := range files {
		fmt.Println(file.Name())
	}
	// Output:
	// outages.csv
	// outages.svg
}
