package site_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

var secretPattern = regexp.MustCompile(`dummy-\d\d`)

// fileWithSecrets is a system file (the description of a server to benchmark) with 23 fake secrets, each written in a
// different syntax.
const fileWithSecrets = `version: 1 # was password=dummy-01
name: store
vars: {db_password: dummy-02, api_token: dummy-03}
env:
  AWS_SECRET_ACCESS_KEY: dummy-04
  PGPASSWORD: 'dummy-05'
  STRIPE_KEY: "dummy-06"
  DATABASE_URL: postgres://me:dummy-07@h/db
  JAVA_OPTS: -Xmx1g -Dtrust.password=dummy-08
  PLAIN: dummy-09
init:
  - [tool, --password, dummy-10]
  - [curl, -u, "me:dummy-11", h]
  - redis-cli -a dummy-12 ping
  - sshpass -p dummy-13 ssh h
start: >
  server {{client.port}} --token=dummy-14 --secret
  dummy-15
files:
  - path: server.conf
    text: |
      requirepass dummy-16
      password: dummy-17
      encrypt = "dummy-18"
form:
  - {http: POST /login, body: '{"name": "me", "password": "dummy-19"}'}
write:
  http: PUT /kv/{{key | url}}?api_key=dummy-20
  body: "{{value}}"
  headers: {Cookie: session=dummy-21, X-Api-Key: dummy-22, Authorization: Bearer dummy-23}
read: {http: "GET /kv/{{key | url}}"}
`

// countSecrets returns the number of distinct fake secrets in the files below dir.
func countSecrets(t *testing.T, dir string) int {
	t.Helper()
	found := map[string]bool{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			for _, secret := range secretPattern.FindAllString(read(t, path), -1) {
				found[secret] = true
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return len(found)
}

func TestSecretsAreNeitherStoredNorPublished(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Setenv("DEPLOY_TOKEN", "dummy-09")
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}

	dir := t.TempDir()
	oldResultDir := makeResult(t, dir, "old", resulttest.Options{}, nil)
	r, err := result.Open(oldResultDir)
	must(err)
	const log = "the server printed dummy-04, dummy-10, dummy-24, dummy-25 and dummy-26"
	r.Manifest.Command = []string{"raftmark", "bench", "--stop", "tool --password dummy-24"}
	r.Summary.Verdict, r.Summary.Arms[0].Validity = result.VerdictInvalid, []string{"ended early: " + log}
	r.Summary.Findings, r.Trials[0].Note = nil, log
	r.Summary.Arms[0].Config["vars"] = map[string]any{"db_password": "dummy-25"}
	w, err := result.Create(filepath.Join(dir, "new"))
	must(err)
	w.AddSecrets("dummy-26")
	must(w.WriteScenario(append(r.Scenario, "vars: {db_password: dummy-25}\n"...)), w.WriteManifest(r.Manifest),
		w.WriteSystemFile("store", []byte(fileWithSecrets)), w.WriteTrials(r.Trials), w.WriteSummary(r.Summary), w.Close())
	if n := countSecrets(t, w.Dir()); n > 0 {
		t.Errorf("the stored result contains %d secrets, want 0", n)
	}

	// Simulate a result written by an earlier release, in which the system file is not redacted.
	name := result.SystemFile("store")
	must(os.WriteFile(filepath.Join(oldResultDir, name), []byte(fileWithSecrets), 0o644))
	sum, err := checksum.File(filepath.Join(oldResultDir, name))
	sums := read(t, oldResultDir, result.ChecksumsFile) + sum + "  " + name + "\n"
	must(err, os.WriteFile(filepath.Join(oldResultDir, result.ChecksumsFile), []byte(sums), 0o644))
	siteDir := filepath.Join(dir, "site")
	if p := publish(t, siteDir, site.Options{KeepNames: true}, oldResultDir, w.Dir()); p.Results != 2 {
		t.Errorf("got %+v, want two results with valid checksums", p)
	}
	if siteSecrets, originalSecrets := countSecrets(t, siteDir), countSecrets(t, oldResultDir); siteSecrets != 0 ||
		originalSecrets != 23 {
		t.Errorf("got %d secrets in the site and %d in the original result, want 0 and 23", siteSecrets, originalSecrets)
	}
	if got := read(t, siteDir, "old", name); got != strings.ReplaceAll(secretPattern.ReplaceAllString(fileWithSecrets,
		"REDACTED"),
		"session=", "") {
		t.Errorf("got\n%s\nwant the file with only its secrets masked", got)
	}
	publish(t, siteDir, site.Options{}, oldResultDir) // must succeed: the redacted copy counts as the same result
}

func TestSecretInStoredArmNameCausesWarning(t *testing.T) {
	race.SkipSequential(t)
	dir := t.TempDir()
	for arm, want := range map[string]bool{"password=hunter2": true, "password=REDACTED-1": false} {
		resultDir := makeResult(t, dir, arm[9:], resulttest.Options{Arms: []string{arm}}, nil)
		p := publish(t, t.TempDir(), site.Options{}, resultDir)
		if got := strings.Contains(strings.Join(p.Warnings, "\n"), "axis password"); got != want {
			t.Errorf("%s: got warnings %q, want one about the password only if it is not redacted", arm, p.Warnings)
		}
	}
}
