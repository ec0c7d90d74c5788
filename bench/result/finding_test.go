package result

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/finding"
)

// writeAndOpen writes a result with the summary s, passes the summary file through edit, and opens the result.
func writeAndOpen(t *testing.T, s Summary, edit func([]byte) []byte) (*Result, error) {
	t.Helper()
	w, err := Create(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	manifest := Manifest{Command: []string{"--stop", "redis-cli -a made-up-Tz81kq shutdown"}}
	if err := errors.Join(w.WriteManifest(manifest), w.WriteSummary(s)); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(w.Dir(), SummaryFile)
	data, err := os.ReadFile(file)
	if err := errors.Join(err, os.WriteFile(file, edit(data), 0o644)); err != nil {
		t.Fatal(err)
	}
	return Open(w.Dir())
}

// Earlier releases stored findings (errors, warnings and notes) only as text messages. FillFindings derives a code and
// a severity from each message. Each map key below lists the expected "code/severity" pairs for its messages.
func TestLegacyMessagesAreClassified(t *testing.T) {
	const (
		rateMissed = "run 1: achieved 25.0/s of 1000.0/s offered: below 99 %"
		lateSends  = "run 1: the generator was late: 400 of 4000 sends were more than 1ms late, above 5 %"
		sendLag    = "the generator was late: send lag p99 5003 µs is above 1000 µs and above 10 % of response p50 500 µs"
		notSettled = "the cluster did not settle within trial.recover after 0 of 3 trials: the others were left out"
	)

	for want, lines := range map[string][]string{
		"rate-not-achieved/overload late-sends/warning not-settled/overload not-settled/invalid": {
			rateMissed, lateSends, "run 1: " + notSettled, "run 2: " + notSettled},
		"rate-not-achieved/invalid generator-late/invalid": {rateMissed, "run 1: " + sendLag},
		"late-sends/invalid": {lateSends},
		"not-acknowledged/overload not-acknowledged/invalid": {
			"run 1: 7 operations of the steady phase were shed",
			"run 2: 1 of 9 operations were not acknowledged: 1 failed, 0 ended unknown, 0 were shed"},
		"none-acknowledged/overload none-acknowledged/invalid": {
			"run 1: none of 9 operations was acknowledged", "chaos trial 2: none of 9 operations was acknowledged"},
		"first-rate-missed/overload first-rate-missed/invalid": {
			"run 1: the first rate, 500/s, was not held: p99 27000 µs is above 10000 µs",
			"run 2: the first rate, 500/s, was not held: " + sendLag},
		"measured-again/note ended-early/invalid": {"note: measured again: run 1: " + sendLag, "ended early: " + sendLag},
		"storage-unstable/warning durability-none/invalid null-state-machine/note": {
			"warning: STORAGE suspicious: too fast: what was synced may not outlive the machine's power",
			"DURABILITY none: no acknowledged write waited for a disk (the scenario has require_stable)",
			"the null machine keeps nothing: only the logs were checked"},
		"writes-lost/unsafe server-down/invalid": {
			"run 1: backlog: 3 of 9 acknowledged writes lost, 0 values that nobody wrote", "node 2 (h:1) is down at the end"},
		"other/invalid other/warning other/note": {"mine", "warning: mine", "note: run 0: mine"},
	} {
		s := Summary{Arms: []Arm{{Name: "a", Validity: lines}}}
		s.FillFindings()
		var got []string
		for _, f := range s.Findings {
			got = append(got, fmt.Sprintf("%s/%s", f.Code, f.Severity))
		}
		if strings.Join(got, " ") != want || !slices.Equal(s.Arms[0].Validity, lines) {
			t.Errorf("messages %q: got findings %s, want %s", lines, got, want)
		}
	}

	f := ParseFinding("note: run 2: host-loss trial 3: no acknowledgement until its end: the outage is a lower bound " +
		"(host vm1)")
	if want := (finding.Values{"fault": "host-loss", "trial": 3.0, "host": "vm1"}); f.Run != 2 ||
		!reflect.DeepEqual(f.Values, want) {
		t.Errorf("got run %d and values %v, want run 2 and values %v", f.Run, f.Values, want)
	}
}

func TestMessagesOfPublishedResultsHaveCodes(t *testing.T) {
	const releaseDir = "../../reports/testdata/ea6dfe55"
	study, err := zip.OpenReader(releaseDir + "/study.zip")
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	if err := errors.Join(os.CopyFS(dir, study), study.Close()); err != nil {
		t.Fatal(err)
	}

	files, _ := filepath.Glob(releaseDir + "/*/summary.json")
	studyFiles, _ := filepath.Glob(filepath.Join(dir, "cells", "*", SummaryFile))
	files = append(files, studyFiles...)
	if len(files) < 10 {
		t.Fatalf("found %d summary files, want at least 10", len(files))
	}

	for _, file := range files {
		var s Summary
		data, err := os.ReadFile(file)
		if err := errors.Join(err, json.Unmarshal(data, &s)); err != nil {
			t.Fatal(err)
		}
		s.FillFindings()
		for _, f := range s.Findings {
			if f.Code == finding.Other || (f.Severity.Fails() && s.Verdict == VerdictOK) {
				t.Errorf("%s with verdict %s: finding %s is classified as %s/%s, want a known code that fits the verdict", file,
					s.Verdict, f, f.Code, f.Severity)
			}
		}
	}
}

func TestFindingsAreStoredRedactedAndBounded(t *testing.T) {
	f := NewFinding(finding.EndedEarly, 0, nil)
	f.Arm, f.Values[finding.Detail] = "a", errors.New("made-up-Tz81kq "+strings.Repeat("é", findingTextMax))
	s := Summary{Verdict: VerdictInvalid, Arms: []Arm{{Name: "a"}}, Findings: []Finding{f, {Arm: "removed"}}}
	r, err := writeAndOpen(t, s, func(data []byte) []byte {
		if bytes.Contains(data, []byte("Tz81kq")) || !bytes.Contains(data, []byte(`"effects": []`)) {
			t.Errorf("got summary file %.900s, want no secret and an empty effects list", data)
		}
		return data
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Summary.Arms[0].Reasons(); len(r.Summary.Findings) != 1 || got[0] != r.Summary.Findings[0].String() {
		t.Errorf("got %d findings and invalidity reasons %.99q, want one finding, with the same text as the first reason",
			len(r.Summary.Findings), got)
	}
}

func TestFindingsAreValidatedOnRead(t *testing.T) {
	openWithFinding := func(fields string) (*Result, error) {
		return writeAndOpen(t, Summary{Verdict: VerdictOK, Arms: []Arm{{Name: "a"}}}, func(data []byte) []byte {
			return bytes.Replace(data, []byte(`"findings": []`), []byte(`"findings": [{`+fields+`}]`), 1)
		})
	}

	const validFields = `"code": "from-the-future", "severity": "warning", "arm": "a", "run": 2, "values": {"n": 3}`
	r, err := openWithFinding(validFields)
	if err != nil || !slices.Equal(r.Summary.Arms[0].Validity, []string{"warning: run 2: from-the-future n=3"}) {
		t.Errorf("finding with an unknown code: got result %v and error %v, want it shown as a warning", r, err)
	}

	for field, invalidValue := range map[string]string{
		"code":     `"A b"`,
		"severity": `"bad"`,
		"arm":      `"b"`,
		"run":      "-1",
		"values":   `{"n": [1]}`,
	} {
		if _, err := openWithFinding(validFields + `, "` + field + `": ` + invalidValue); err == nil ||
			!strings.Contains(err.Error(), "findings[0]."+field) {
			t.Errorf("finding with %s set to %s: got %v, want an error that names the field", field, invalidValue, err)
		}
	}
}

func FuzzParseFinding(f *testing.F) {
	for _, k := range finding.Catalog() {
		f.Add("run 1, at: " + k.Message)
	}
	f.Fuzz(func(t *testing.T, line string) {
		got := ParseFinding(line)
		if err := got.validate("f", map[string]bool{"": true}); err != nil {
			t.Errorf("the parsed finding %q is invalid: %v", got.Line(), err)
		}
	})
}
