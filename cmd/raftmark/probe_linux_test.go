package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/commands/probe/record"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/harness/systemfile"
)

// A busy host can only lengthen a request, so the test asserts lower bounds of the samples instead of the counts.
func TestProbeDelaysWritesAndDetectsLoss(t *testing.T) {
	t.Parallel()
	for _, durability := range []string{"hardened", "none"} {
		t.Run(durability, func(t *testing.T) {
			t.Parallel()
			builtin, err := systemfile.Load("raftmark")
			if err != nil {
				t.Fatal(err)
			}
			// The leader waits for its disk, so that a delay of any disk must show.
			text := strings.Replace(string(builtin.Text()), " node ", " node --set raft.await_leader_sync=true ", 1)
			dir := writeFiles(t, map[string]string{"waits.yaml": text})
			code, out, said := systemRun(t, dir, "probe", "--system", "waits.yaml", "--set", "durability="+durability,
				"--set", "election_timeout=1500", "-d", "1ms", "-o", "out")
			if code == exit.CannotResolve || code == exit.Invalid {
				t.Skipf("the host lacks FUSE and namespaces, or is too busy for a stable leader: %s", said)
			}
			p, err := record.Open(filepath.Join(dir, "out"))
			if code != exit.OK || err != nil {
				t.Fatalf("got exit code %d and %v\n%s%s", code, err, out, said)
			}
			for _, c := range p.Write().Counts {
				for _, round := range c.RoundsUs {
					waits := durability == "hardened" || c.Of == record.RoundTrips
					if waits && (round[1] < p.DelaysUs[0] || round[2] < p.DelaysUs[1]) {
						t.Errorf("%s: got latencies of %v µs with delays of %v µs", c.Of, round[1:], p.DelaysUs)
					}
				}
			}
			loss := p.PowerLoss
			if loss == nil || loss.Checked == 0 {
				t.Skipf("the power loss was not tested: %s", p.Notes)
			}
			if (loss.Lost > 0) != (durability == "none") {
				t.Errorf("got %+v\n%s", loss, out)
			}
		})
	}
}

func TestProbeAndWhatIfRefuseBadInput(t *testing.T) {
	t.Parallel()
	dir := writeFiles(t, map[string]string{"probe.json": `{"schema": "raftmark.probe/9"}`})
	for args, want := range map[string]string{
		"probe -d 0s":                            "--duration: 0s",
		"probe -o .":                             "is not empty",
		"probe --set durability=some":            "want one of hardened",
		"explain . --what-if fsync=2":            `fsync: "2", want a duration`,
		"explain . --probe .":                    "only with --what-if",
		"explain . --what-if rtt=1ms --probe .":  `want "raftmark.probe/1"`,
		"explain . --what-if rtt=1ms --trace to": "excludes",
	} {
		if code, _, said := systemRun(t, dir, strings.Fields(args)...); code != exit.UsageError ||
			!strings.Contains(said, want) {
			t.Errorf("%s: got exit code %d and %s, want %s", args, code, said, want)
		}
	}
}
