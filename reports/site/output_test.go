package site_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

func TestOutputOfOtherProgramsIsNotPublished(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	const output = "./stop: exit status 7: Sorry; mkowalska may not run that (on paydb07)"
	quoting := result.NewFinding(finding.NoneAcknowledged, 0, finding.Values{"offered": 5, finding.Detail: output})
	o := resulttest.Options{Verdict: result.VerdictInvalid, Amend: func(s *result.Summary, _ *[]result.Trial) {
		arm := &s.Arms[0]
		arm.Errors = []result.ErrorGroup{{Outcome: "failed", N: 1, Example: output}}
		arm.Validity = append(arm.Validity, "ended early: "+output, output) // as in earlier releases
		s.FillFindings()
		for _, f := range []result.Finding{
			result.NewFinding(finding.HealFailed, 1, finding.Values{finding.Detail: output}),
			result.NewFinding(finding.MeasuredAgain, 0, finding.Values{finding.Detail: "run 1: " + quoting.String()}),
			result.NewFinding("of-a-later-release", 0, finding.Values{"stderr": output}),
		} {
			f.Arm = arm.Name
			s.Findings = append(s.Findings, f)
		}
	}}
	source := makeResult(t, t.TempDir(), "a", o, func(m *result.Manifest) {
		m.Service = []result.Server{{Node: 1, Address: "127.0.0.1:1", Program: "paydb07 7.2.4"}}
	})

	// The result has no checksums, like an unfinished one.
	writeText(t, filepath.Join(source, "nohup.out"), output)
	events := read(t, source, result.EventsFile)
	first, _, _ := strings.Cut(events, `"kind"`)
	events = first + `"kind":"anomaly","note":"5/s invalid (` + quoting.String() + `)"}` + "\n" + events
	must(t, os.WriteFile(filepath.Join(source, result.EventsFile), []byte(events), 0o644))
	must(t, result.Pack(filepath.Join(source, result.EventsFile)))

	dir := t.TempDir()
	publish(t, dir, site.Options{KeepNames: true}, source)
	published := contents(t, dir)
	for name, text := range published {
		if strings.Contains(text, "mkowalska") || strings.Contains(text, "paydb07") {
			t.Errorf("%s has the output", name)
		}
	}
	reporttest.Contains(t, published["a/report/report.md"], "stopped with an error: exit status 7")
	reporttest.Contains(t, published["a/"+result.ManifestFile], "server 7.2.4")

	publish(t, dir, site.Options{KeepNames: true})
	if read(t, dir, result.ChecksumsFile) != published[result.ChecksumsFile] {
		t.Error("cleaning the copy again changed it")
	}
}
