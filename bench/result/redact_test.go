package result_test

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
)

const secret = "made-up-Tz81kq"

func checkNoSecret(t *testing.T, dir string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, file := range files {
		if data, err := os.ReadFile(file); err != nil || bytes.Contains(data, []byte(secret)) {
			t.Errorf("%s contains the secret or cannot be read (read error: %v)", filepath.Base(file), err)
		}
	}
}

// writeResultWithUserText writes a result in which every field that stores user input contains the argument text, and
// returns the result's directory. The stored command passes text as the value of the given redis-cli option.
func writeResultWithUserText(t *testing.T, option, text string) string {
	t.Helper()
	r, err := result.Open(fixture(t))
	if err != nil {
		t.Fatal(err)
	}
	r.Manifest.Command = []string{"raftmark", "bench", "--stop", "redis-cli " + option + " " + text + " shutdown"}
	r.Manifest.Labels = map[string]string{"note": text}
	r.Summary.Verdict, r.Summary.Arms[0].Validity = result.VerdictInvalid, []string{"ended early: wrong " + text}
	r.Summary.Arms[0].Safety.Witness = &result.Witness{Key: text, Ops: []result.WitnessOp{{Value: text, Old: text}}}
	w := newWriter(t)
	if err := errors.Join(w.WriteManifest(r.Manifest), w.WriteScenario([]byte("description: "+text+"\nnodes: 3\n")),
		w.WriteTrials(r.Trials), w.WriteSummary(r.Summary), w.WriteCI(r.Summary, analysis.Tabulate(r)),
		w.Close()); err != nil {
		t.Fatal(err)
	}
	return w.Dir()
}

func TestWriterRedactsPasswords(t *testing.T) {
	checkNoSecret(t, writeResultWithUserText(t, "-a", secret))
}

func TestTextWithoutSecretsIsNotRedacted(t *testing.T) {
	r, err := result.Open(fixture(t))
	if err != nil {
		t.Fatal(err)
	}

	t.Setenv("REDISCLI_AUTH", "1")
	command := []string{"raftmark", "--start", "docker exec -u redis:redis r1 redis-server 2>&1", "--label", "auth=off"}
	labels := map[string]string{"system": "redis", "auth": "off", "first-pass": "yes", "rack": "1"}
	r.Manifest.Command = command
	r.Manifest.Labels = labels
	w := newWriter(t)
	if err := errors.Join(w.WriteManifest(r.Manifest), w.WriteTrials(r.Trials), w.WriteSummary(r.Summary),
		w.Close()); err != nil {
		t.Fatal(err)
	}
	if r, err = result.Open(w.Dir()); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(r.Manifest.Command, command) || !maps.Equal(r.Manifest.Labels, labels) {
		t.Errorf("got command %q and labels %v, want both unchanged", r.Manifest.Command, r.Manifest.Labels)
	}
}

// Results written by earlier releases may contain a password. Open hides the password, and Redact removes it from the
// files.
func TestStoredSecretIsRedacted(t *testing.T) {
	dir := writeResultWithUserText(t, "-Z", secret) // the Writer does not treat -Z as a password option
	t.Setenv("REDISCLI_AUTH", secret)
	if _, err := result.Redact(dir); err != nil {
		t.Fatal(err)
	}

	checkNoSecret(t, dir)
	if _, err := result.Open(dir); err != nil { // Open verifies the rewritten checksums
		t.Error(err)
	}

	t.Setenv("REDISCLI_AUTH", "")
	dir = writeResultWithUserText(t, "-Z", secret)
	manifest := filepath.Join(dir, result.ManifestFile)
	data, err := os.ReadFile(manifest)
	if err := errors.Join(err, os.WriteFile(manifest, bytes.Replace(data, []byte("-Z"), []byte("-a"), 1), 0o644),
		os.Remove(filepath.Join(dir, result.ChecksumsFile))); err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	openedText := strings.Join(append(r.Manifest.Command, r.Summary.Arms[0].Validity[0], r.Manifest.Labels["note"]), " ")
	if strings.Contains(openedText+string(r.Scenario), secret) {
		t.Errorf("Open returned the secret: %s %s", openedText, r.Scenario)
	}
	if _, err := result.Redact(dir); err != nil {
		t.Fatal(err)
	}
	checkNoSecret(t, dir)
}
