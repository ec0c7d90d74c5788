package probeview

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result/proberecord"
)

func readFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestPageShowsOnlyMeasuredValues(t *testing.T) {
	p := &proberecord.Probe{
		Title:     "<b>db",
		Version:   "1.0",
		DelaysUs:  []int64{20_000, 50_000},
		Notes:     []string{"Round trips were not measured."},
		PowerLoss: &proberecord.PowerLoss{Acknowledged: 100, Checked: 3},
		Paths: []proberecord.Path{
			{
				Op:     proberecord.Write,
				At:     proberecord.Leader,
				Status: proberecord.Served,
				Counts: []proberecord.Count{
					{Of: proberecord.Fsyncs, Value: 1.2, Low: 0.9, High: 1.8},
				},
			},
			{Op: proberecord.Write, At: proberecord.Follower, Status: proberecord.Refused, Reply: "MOVED"},
		},
	}

	dir := t.TempDir()
	if err := Write(dir, p); err != nil {
		t.Fatal(err)
	}

	html := readFile(t, filepath.Join(dir, PageFile))
	for _, want := range []string{
		"&lt;b&gt;db", "waits for 0.9 to 1.8 fsyncs", "Round trips were not measured", "redirected: MOVED", "only 3 of 100",
	} {
		if !strings.Contains(html, want) {
			t.Errorf("the page lacks %q", want)
		}
	}

	svg := readFile(t, filepath.Join(dir, "figures", "critical-path.svg"))
	if strings.Contains(svg, ">fsync<") || strings.Contains(svg, ">round trip<") || strings.Contains(html, "<b>db") {
		t.Error("the diagram shows an fsync or round trip without a conclusive measurement, or the page title is not escaped")
	}
}
