package site_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// privateName matches the names of makeNamedResult.
var privateName = regexp.MustCompile(`deployer|zeus|ZEUS|corp\.example|10\.9\.8\.7|2001:db8|team-blue|pg-main|Alice|` +
	`carol|acme|bastion|deploybob|asmith|bjones|staging`)

// makeNamedResult writes a result that has names in its manifest, findings, arms, profile and history.
func makeNamedResult(t *testing.T, dir, name string) string {
	t.Helper()
	t.Setenv("HOME", "/srv/people/carol")
	o := resulttest.Options{
		Hosts: []string{"deployer@zeus.corp.example", "ssh://deployer@[2001:db8::7]:2222", "pod/team-blue/pg-main"},
		Arms:  []string{"program=/home/Alice/old", "program=/srv/people/carol/new"},
		Amend: func(s *result.Summary, trials *[]result.Trial) {
			(*trials)[0].Note = "killed on ZEUS: ssh -J bastion -l deploybob zeus halt: exit status 1"
			s.Arms[0].Validity = append(s.Arms[0].Validity, "warning: dial tcp 10.9.8.7:7000:\nzeus refused")
		},
	}
	path := makeResult(t, dir, name, o, func(m *result.Manifest) {
		m.Labels = map[string]string{"by": "Alice", "on": "hera.corp.example", "graphs": "https://g.acme.net/d"}
		m.Command = append(m.Command, "--user", "asmith", "--user=bjones", "--kubectl=kubectl-staging",
			"--kill", "ssh -J bastion -l deploybob {host} halt")
	})

	// A benchmark names the files of an arm differently than the fixture does.
	asBenchmark := strings.NewReplacer("-home-alice-", "_home_Alice_", "-srv-people-carol-", "_srv_people_carol_")
	percentiles, _ := filepath.Glob(filepath.Join(path, "*"+result.PercentilesSuffix))
	for _, file := range percentiles {
		if err := os.Rename(file, asBenchmark.Replace(file)); err != nil {
			t.Fatal(err)
		}
	}

	executable := "/home/Alice/old"
	profile := append([]byte{0x48, 1, 0x32, byte(len(executable))}, executable...) // a time and a string
	err := errors.Join(
		os.WriteFile(filepath.Join(path, "cpu-run1-program-_home_Alice_old-node1.pprof"), profile, 0o644),
		os.Mkdir(filepath.Join(path, result.HistoryDir), 0o755),
		os.WriteFile(filepath.Join(path, result.HistoryDir, "run1-program-_home_Alice_old.csv.gz"), nil, 0o644),
	)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// contents returns the files below dir, decompressed.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		if zip, notZip := gzip.NewReader(bytes.NewReader(data)); notZip == nil {
			data, err = io.ReadAll(zip)
		}
		all[name] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func wantAnonymousSite(t *testing.T, dir string) {
	t.Helper()
	for name, text := range contents(t, dir) {
		if found := privateName.FindString(name + "\n" + text); found != "" {
			t.Errorf("%s discloses %s", name, found)
		}
	}
	if problems, err := site.Check(dir); err != nil || len(problems) > 0 {
		t.Errorf("site.Check: got problems %q, %v; want none", problems, err)
	}
}

func open(t *testing.T, parts ...string) *result.Result {
	t.Helper()
	r, err := result.Open(filepath.Join(parts...))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestSiteNamesNoHostOrUser(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	base := t.TempDir()
	source := makeNamedResult(t, base, "a")
	original := contents(t, source)

	index := overview.Index{Description: "From /home/Alice", Parts: map[string]string{}, Omitted: map[string]string{}}
	for _, part := range overview.Parts() {
		index.Omitted[part] = "Cannot read /home/Alice/x.yaml."
	}
	if err := index.Write(filepath.Join(base, "overview")); err != nil {
		t.Fatal(err)
	}

	fresh := filepath.Join(base, "fresh")
	publish(t, fresh, site.Options{Histories: true}, source, filepath.Join(base, "overview"))
	wantAnonymousSite(t, fresh)
	if p := publish(t, fresh, site.Options{}, source); len(p.Added) > 0 {
		t.Errorf("publishing again added %q", p.Added)
	}

	was := open(t, source)
	is := open(t, fresh, "a")
	if got := is.Manifest.Hosts[0].Name; got != "user-1@host-1" {
		t.Errorf("the first host is %q, want user-1@host-1", got)
	}
	for i, arm := range is.Summary.Arms {
		if want := was.Summary.Arms[i]; !reflect.DeepEqual(arm.Steady, want.Steady) ||
			!reflect.DeepEqual(arm.Faults, want.Faults) {
			t.Errorf("the numbers of %s changed", arm.Name)
		}
	}
	for _, err := range is.Intervals() {
		if err != nil {
			t.Fatal(err)
		}
	}

	// A site that has the names, as one of an earlier release does, loses them with the next publish.
	earlier := filepath.Join(base, "earlier")
	publish(t, earlier, site.Options{KeepNames: true, Pack: true}, source, filepath.Join(base, "overview"))
	if !strings.Contains(read(t, earlier, "a", result.ManifestFile), "deployer@zeus.corp.example") {
		t.Error("KeepNames did not keep the host")
	}
	publish(t, earlier, site.Options{})
	wantAnonymousSite(t, earlier)

	if !reflect.DeepEqual(contents(t, source), original) {
		t.Error("publish changed the original")
	}
}

func TestCommonNamesChangeNothingElse(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	base := t.TempDir()
	source := makeResult(t, base, "a", resulttest.Options{Hosts: []string{"root@a", "raftmark@steady", "tcp"}}, nil)
	dir := filepath.Join(base, "site")
	publish(t, dir, site.Options{}, source)

	published := contents(t, filepath.Join(dir, "a"))
	standIns := strings.NewReplacer("user-1@host-1", "root@a", "user-2@host-2", "raftmark@steady", "host-3", "tcp",
		"\n  \"published\": true,", "")
	for name, want := range contents(t, source) {
		got := published[strings.Replace(name, "-tcp.", "-host-3.", 1)] // the files of an arm have its name
		if name != result.ChecksumsFile && standIns.Replace(got) != want {
			t.Errorf("%s differs in more than its hosts", name)
		}
	}
	if got := open(t, dir, "a").Manifest.Hosts[2].Name; got != "host-3" {
		t.Errorf("the third host is %q, want host-3", got)
	}
}

func TestPublishRefusesADirectoryNamedAfterAHost(t *testing.T) {
	base := t.TempDir()
	wantFailure(t, filepath.Join(base, "site"), site.Options{}, site.ErrSource, makeNamedResult(t, base, "on-zeus"))
}

func TestPublishKeepsFindingsAndLogsFromNamingAHost(t *testing.T) {
	need.FullSuite(t)
	base := t.TempDir()
	o := resulttest.Options{Hosts: []string{"db", "n2", "n3"}, Amend: func(s *result.Summary, _ *[]result.Trial) {
		s.FillFindings()
		f := result.NewFinding(finding.Swapped, 0, finding.Values{"pages": 9, finding.Host: "db"})
		f.Arm = s.Arms[0].Name
		s.Findings = append(s.Findings, f)
	}}
	source := makeResult(t, base, "a", o, nil)
	addLog(t, source)

	dir := filepath.Join(base, "site")
	publish(t, dir, site.Options{}, source)
	for name, text := range contents(t, dir) {
		if strings.Contains(text, "host db") || strings.Contains(text, `"db"`) || strings.Contains(name, "node-1.log") {
			t.Errorf("%s names the host, or is a log", name)
		}
	}
}

func addLog(t *testing.T, dir string) {
	t.Helper()
	logs := filepath.Join(dir, result.LogsDir, "run1")
	text := []byte("open dir=/home/Alice/data\n")
	err := errors.Join(os.MkdirAll(logs, 0o755), os.WriteFile(filepath.Join(logs, "node-1.log"), text, 0o644))
	if err != nil {
		t.Fatal(err)
	}
}
