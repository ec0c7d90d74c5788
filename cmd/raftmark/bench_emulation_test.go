package main

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
)

func TestNetworkAxesGetTheLabOrAreRefused(t *testing.T) {
	const refused = ""
	for _, c := range []struct {
		axes                string
		withLab, withoutLab string // the placement
	}{
		{"loss=0,1%", scenario.PlacementNetns, refused},
		{"stack=tls/bbr,quic rtt=30ms", scenario.PlacementNetns, refused},
		{"loss=0", scenario.PlacementNetns, scenario.PlacementProcess},
		{"transport=quic loss=1%", scenario.PlacementNetns, scenario.PlacementProcess},
		{"stack=tls,quic rtt=30ms", scenario.PlacementProcess, scenario.PlacementProcess},
		{"link.loss=0,1%", scenario.PlacementProcess, scenario.PlacementProcess},
		{"stack=tls/bbr link.delay=15ms", scenario.PlacementProcess, scenario.PlacementProcess},
	} {
		for labErr, want := range map[error]string{nil: c.withLab, errors.New("no tun"): c.withoutLab} {
			available := func() error { return labErr }
			f := benchFlags{axes: strings.Fields(c.axes)}
			s := scenario.Default()
			f.preferLab(&s, available)
			if err := errors.Join(f.overrideAxes(&s)...); err != nil {
				t.Fatal(err)
			}

			err := f.requireLab(&s, available)
			if (want == refused && !errors.Is(err, labErr)) || (want != refused && (err != nil || s.Placement != want)) {
				t.Errorf("%s with the lab's error %v: got placement %s and error %v, want %q", c.axes, labErr, s.Placement,
					err, want)
			}
		}
	}
}

func TestDryRunRefusesWhatWouldBeLeftOut(t *testing.T) {
	for args, want := range map[string]string{
		"quick -L loss=1% --live":                    "needs the network lab",
		"quick -L loss=1% --hosts local,local,local": "needs the network lab",
		"slow-links --targets 127.0.0.1:1":           "cannot apply its link settings",
		"flapping --system raftmark":                 "fault flapping",
	} {
		code, _, stderr := runInProcess(t.Context(), strings.Fields("bench --dry-run "+args)...)
		if code != int(exit.UsageError) || !strings.Contains(stderr, want) {
			t.Errorf("%s: got exit code %d and %q, want a usage error with %q", args, code, stderr, want)
		}
	}
}
