package plot

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

func TestArmsOfOneTransportDifferInLineStyle(t *testing.T) {
	panel := SpectrumPanel{Label: "a"}
	for _, label := range []string{"transport=quic,nodes=3", "transport=quic,nodes=5"} {
		panel.Arms = append(panel.Arms, SpectrumArm{Label: label, Response: []Percentile{{0, 9}, {.5, 90}}})
	}
	html := Spectrum("p", []SpectrumPanel{panel}).HTML()
	if strings.Contains(html, "s-blue") || !strings.Contains(html, "stroke-dasharray") {
		t.Error("want both arms in QUIC's color, and one of them dashed")
	}
}

// A transport has the same color on every page, whatever the other arms are.
func TestTransportKeepsItsColor(t *testing.T) {
	for _, labels := range [][]string{{"tcp", "quic"}, {"tcp", "tls", "quic"}, {"TLS", "QUIC"}, {"quic"}} {
		for i, label := range labels {
			want := map[string]string{"tcp": "blue", "quic": "vermilion", "tls": "green"}[strings.ToLower(label)]
			if got := drawing.ArmTint(i, label); got.Name() != want {
				t.Errorf("arms %v: %s has color %s, want %s", labels, label, got.Name(), want)
			}
			panels := []SpectrumPanel{{Label: "a"}}
			for _, label := range labels {
				panels[0].Arms = append(panels[0].Arms, SpectrumArm{Label: label, Response: []Percentile{{0, 9}, {.5, 90}}})
			}
			if html := Spectrum("p", panels).HTML(); !strings.Contains(html, "s-"+want) {
				t.Errorf("arms %v: no curve has the color %s", labels, want)
			}
		}
	}
}

func TestVariantOfATransportHasItsOwnColor(t *testing.T) {
	for _, labels := range [][2]string{
		{"QUIC", "QUIC/FEC"}, {"quic fec false", "quic fec true"}, {"TLS/CUBIC", "TLS/BBR"}, {"TLS/BBR", "QUIC/FEC"},
	} {
		if tint := drawing.ArmTint(0, labels[0]); tint == drawing.ArmTint(1, labels[1]) {
			t.Errorf("arms %q: both have the color %s", labels, tint.Name())
		}
	}
}
