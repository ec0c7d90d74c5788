package tidy

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/script"
)

// makeSandbox is a directory in which make runs the repository's Makefile, with shell scripts in place of programs.
type makeSandbox struct {
	t   *testing.T
	dir string
}

func newSandbox(t *testing.T) makeSandbox { return makeSandbox{t, t.TempDir()} }

// script writes a shell script, and returns the command that runs it.
func (s makeSandbox) script(name, text string) string {
	s.t.Helper()
	script.Write(s.t, filepath.Join(s.dir, name), text)
	return "./" + name
}

// run returns the output of a command and whether it succeeded. The command does not inherit the user's make or git
// settings.
func (s makeSandbox) run(name string, args ...string) (output string, ok bool) {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), name, args...)
	cmd.Dir = s.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + s.dir, "TMPDIR=" + s.dir}
	out, err := cmd.CombinedOutput()
	if err != nil && !errors.As(err, new(*exec.ExitError)) {
		s.t.Fatal(err)
	}
	return string(out), err == nil
}

// make runs a Makefile target without building raftmark. It replaces the go command (the variable GO) with a no-op,
// unless args set GO.
func (s makeSandbox) make(args ...string) (output string, ok bool) {
	s.t.Helper()
	checkout, err := filepath.Abs(root)
	if err != nil {
		s.t.Fatal(err)
	}
	// make cannot include files from a path with spaces.
	if err := os.Symlink(checkout, filepath.Join(s.dir, "checkout")); err != nil && !errors.Is(err, os.ErrExist) {
		s.t.Fatal(err)
	}
	return s.run("make", append([]string{"-f", "checkout/Makefile", "-o", "build", "GO=true"}, args...)...)
}

// "make bench-smoke" has no policy of its own. This test uses fake summary files, in which each reason is a finding.
func TestSmokeTestNeedsValidResultWithReport(t *testing.T) {
	const generatorLate = "generator-late"
	for name, c := range map[string]struct {
		exitCode     int
		findings     []string
		extraCommand string // a shell command that runs after the result is written
		want         bool
	}{
		"valid result":                    {want: true},
		"generator late":                  {exitCode: 5, findings: []string{generatorLate}},
		"no write acknowledged":           {exitCode: 5, findings: []string{"none-acknowledged"}},
		"generator late and no failover":  {exitCode: 5, findings: []string{generatorLate, "no-failover"}},
		"generator late and a run error":  {exitCode: 1, findings: []string{generatorLate}},
		"invalid result without a reason": {exitCode: 5},
		"safety violation":                {exitCode: 6},
		"no report":                       {extraCommand: "rm -r out/report"},
		"no summary":                      {extraCommand: "rm out/summary.json"},
		"no result":                       {extraCommand: "exit 0"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSandbox(t)
			summary := `  "verdict": "ok",`
			if len(c.findings) > 0 {
				summary = `  "verdict": "invalid",`
			}
			for _, code := range c.findings {
				summary += fmt.Sprintf("\n      \"code\": %q,\n      \"severity\": \"invalid\",", code)
			}
			program := s.script("raftmark", fmt.Sprintf(`mkdir -p out/report; echo page >out/report/index.html
				echo '%s' >out/summary.json
				%s
				echo results: out; exit %d`, summary, c.extraCommand, c.exitCode))
			if out, ok := s.make("bench-smoke", "BIN="+program); ok != c.want {
				t.Errorf("make bench-smoke succeeded: %t, want %t\n%s", ok, c.want, out)
			}
		})
	}
}

func TestReleaseCheckRequiresRefOtherThanHEAD(t *testing.T) {
	s := newSandbox(t)
	if out, ok := s.run("sh", "-ec", `git init -q; git checkout -qb main
		git config user.name Test; git config user.email test@example.com
		git commit -q --allow-empty -m old; git tag -am old v1
		git commit -q --allow-empty -m new; git tag -am new v2`); !ok {
		t.Fatal(out)
	}

	program := s.script("raftmark", `echo "compared $3"`)
	for ref, want := range map[string]bool{
		"":          false,
		"main":      false,
		"v2":        false,
		"v2...HEAD": false,
		"v9":        false,
		"v1":        true,
		"v1...HEAD": true,
	} {
		args := []string{"release-check", "BIN=" + program}
		if ref != "" {
			args = append(args, "REF="+ref)
		}
		if out, ok := s.make(args...); ok != want || strings.Contains(out, "compared "+ref) != want {
			t.Errorf("make release-check REF=%q succeeded: %t, want %t\n%s", ref, ok, want, out)
		}
	}
}

func TestReleaseCheckFindsUntaggedReleaseInChangelog(t *testing.T) {
	s := newSandbox(t)
	first, ok := s.run("sh", "-ec", `git init -q -b main
		git config user.name Test; git config user.email test@example.com
		git commit -q --allow-empty -m first; git log --format=format:%h
		git commit -q --allow-empty -m second; git tag v0.2.0
		git commit -q --allow-empty -m third`)
	if !ok {
		t.Fatal(first)
	}

	table := fmt.Sprintf("| 0.3.0 | `0000000` |\n| 0.2.0 | `%s` |\n| 0.1.0 | `%[1]s` |\n", first)
	if err := os.WriteFile(filepath.Join(s.dir, "CHANGELOG.md"), []byte(table), 0o644); err != nil {
		t.Fatal(err)
	}

	program := s.script("raftmark", `echo "compared $3"`)
	for ref, want := range map[string]string{
		"0.1.0":  "compared " + first,
		"v0.1.0": "compared " + first,
		"0.2.0":  "compared v0.2.0", // the tag takes precedence
		"0.3.0":  "REF=0.3.0 is not a commit",
		"0.1":    "REF=0.1 is not a commit",
	} {
		if out, _ := s.make("release-check", "BIN="+program, "REF="+ref); !strings.Contains(out, want) {
			t.Errorf("make release-check REF=%s: got %q, want %q", ref, out, want)
		}
	}
}

func TestSnapshotPackagesAreNamedAfterTheLatestRelease(t *testing.T) {
	const repository = `git init -q -b main
		git config user.name Test; git config user.email test@example.com
		git commit -q --allow-empty -m first; `
	const table = "| Release | Commit |\n| --- | --- |\n| 0.9.0 | `1111111` |\n| 0.10.2 | `2222222` |\n"

	// GoReleaser must take the version from the variable that the fake below prints.
	config, err := os.ReadFile(filepath.Join(root, ".goreleaser.yaml"))
	if want := `version_template: "{{ .Env.SNAPSHOT_VERSION }}"`; err != nil || !strings.Contains(string(config), want) {
		t.Errorf(".goreleaser.yaml lacks %s (error %v)", want, err)
	}

	for name, c := range map[string]struct{ changelog, setup, want string }{
		"source archive":     {table, "", `0\.11\.0-snapshot`},
		"clone without tags": {table, repository, `0\.11\.0-snapshot\.[0-9a-f]{7,}`},
		"older tag":          {table, repository + "git tag v0.3.0", `0\.11\.0-snapshot\.[0-9a-f]{7,}`},
		"newer tag":          {table, repository + "git tag v1.2.3; git tag v2.0.0-rc1", `1\.3\.0-snapshot\.[0-9a-f]{7,}`},
		"no release":         {"# Changelog\n", repository, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSandbox(t)
			if err := os.WriteFile(filepath.Join(s.dir, "CHANGELOG.md"), []byte(c.changelog), 0o644); err != nil {
				t.Fatal(err)
			}
			if out, ok := s.run("sh", "-ec", c.setup); !ok {
				t.Fatal(out)
			}

			// The fake fails, so that make stops before it tests the packages.
			out, _ := s.make("-s", "package", "GORELEASER="+s.script("goreleaser", `echo "built $SNAPSHOT_VERSION"; exit 1`))

			want := `(?m)^built ` + c.want + `$`
			if c.want == "" {
				want = "found no release"
			}
			if !regexp.MustCompile(want).MatchString(out) || (c.want == "" && strings.Contains(out, "built")) {
				t.Errorf("make package: got %q, want a match of %q", out, want)
			}
		})
	}
}

func TestVulnCheckSkipsOnlyIfDefaultDatabaseIsUnreachable(t *testing.T) {
	const unreachableScript = "echo fetching vulnerabilities: no such host; exit 1"
	for name, c := range map[string]struct{ checker, setting, want string }{
		"no vulnerability":                           {"exit 0", "", "passed"},
		"vulnerability found":                        {"exit 3", "", "failed"},
		"default database unreachable":               {unreachableScript, "", "skipped"},
		"default database unreachable, but required": {unreachableScript, "RAFTMARK_REQUIRE_VULNDB=1", "failed"},
		"custom database unreachable":                {unreachableScript, "GOVULNDB=file:///db", "failed"},
		"custom database reachable":                  {`test "$1 $2" = "-db file:///db"`, "GOVULNDB=file:///db", "passed"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSandbox(t)
			out, ok := s.make("vuln", "GOVULNCHECK="+s.script("checker", c.checker), "SKIPPED=skipped", cmp.Or(c.setting, "-s"))
			got := "passed"
			if _, err := os.Stat(filepath.Join(s.dir, "skipped")); !ok {
				got = "failed"
			} else if err == nil {
				got = "skipped"
			}
			if got != c.want {
				t.Errorf("make vuln: got outcome %s, want %s\n%s", got, c.want, out)
			}
		})
	}
}

// If a target ignored a failure of "go list", it would test fewer packages and still pass.
func TestTargetsFailIfTheyCannotListTheirTests(t *testing.T) {
	s := newSandbox(t)
	if err := os.MkdirAll(filepath.Join(s.dir, "bench", "peers"), 0o755); err != nil {
		t.Fatal(err)
	}
	s.script("go", `test "$1" != list`)
	for _, target := range []string{"race-tests", "test-peers-quick", "fuzz"} {
		if out, ok := s.make(target, "GO=$(CURDIR)/go"); ok {
			t.Errorf("make %s succeeded although go list failed:\n%s", target, out)
		}
	}
}

// go test passes if -run selects nothing, so a renamed test would silently drop out of a target or a workflow.
func TestSelectedTestsExist(t *testing.T) {
	need.FullSuite(t)
	tree := repository(t)
	var declaredTests []string
	for _, text := range tree.Texts {
		if strings.HasSuffix(text.Path, "_test.go") && !inTestdata(text.Path) {
			for _, m := range testFunction.FindAllSubmatch(text.Src, -1) {
				declaredTests = append(declaredTests, string(m[1]))
			}
		}
	}

	flagPattern := regexp.MustCompile(`[-.](?:run|bench) '([^']*)'`)
	name := regexp.MustCompile(`[A-Z]\w+`)
	makeVariable := regexp.MustCompile(`\$\([A-Z]+\)`)
	patternCount := 0

	for _, text := range tree.Texts {
		if !slices.Contains([]string{"mk", ".ci", ".github/workflows"}, path.Dir(text.Path)) && text.Path != "Makefile" {
			continue
		}
		for _, m := range flagPattern.FindAllStringSubmatch(string(text.Src), -1) {
			pattern := makeVariable.ReplaceAllString(m[1], ".*")
			pattern, _, _ = strings.Cut(strings.ReplaceAll(pattern, "$$", "$"), "/")
			selector := regexp.MustCompile(pattern)
			for _, alternative := range name.FindAllString(pattern, -1) {
				patternCount++
				if !slices.ContainsFunc(declaredTests, func(test string) bool {
					return strings.Contains(test, alternative) && selector.MatchString(test)
				}) {
					t.Errorf("%s: %s matches no test whose name contains %s", text.Path, m[0], alternative)
				}
			}
		}
	}

	if patternCount == 0 {
		t.Error("found no -run or -bench pattern in the makefiles and workflows")
	}
}

func TestVersusQuorumTakesANumberOfRounds(t *testing.T) {
	for args, want := range map[string]string{
		"-rounds 5":          "-d 2s --runs 5",
		"--rounds=5 -q":      "-d 2s --runs=5 -q",
		"--set confirm=wait": "--budget 5m --set confirm=wait",
	} {
		out, ok := newSandbox(t).make("-n", "bench-versus-quorum", "ARGS="+args)
		if !ok || !strings.Contains(out, want) {
			t.Errorf("ARGS=%s: got %q, want a command with %q", args, out, want)
		}
	}
}
