package version

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// program is the source of a program that prints its version information.
const program = `package main

import (
	"encoding/json"
	"os"

	"` + modulePath + `/internal/version"
)

func main() { _ = json.NewEncoder(os.Stdout).Encode(version.Of()) }
`

// buildEnv is an offline build environment with a git repository that contains this package and a small program. The go
// command fetches the module from that repository, and its dependencies from the local module cache.
type buildEnv struct {
	*testing.T
	root, repository string
	env              []string
}

func newBuildEnv(t *testing.T) *buildEnv {
	w := &buildEnv{T: t, root: t.TempDir()}
	w.repository = filepath.Join(w.root, modulePath)
	w.write(filepath.Join(w.root, "gitconfig"), "[user]\n\tname = test\n\temail = test@example.com\n"+
		"[url \"file://"+w.root+"/\"]\n\tinsteadOf = https://\n")
	cache := strings.TrimSpace(w.run(".", "go", "env", "GOMODCACHE"))
	w.env = append(os.Environ(), "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL="+filepath.Join(w.root, "gitconfig"),
		"GOFLAGS=-modcacherw", "GOWORK=off", "GOSUMDB=off", "GOVCS=*:git", "GOMODCACHE="+filepath.Join(w.root, "cache"),
		"GOPROXY=file://"+cache+"/cache/download", "GONOPROXY="+modulePath, "GOBIN="+filepath.Join(w.root, "bin"))
	for _, name := range []string{
		"go.mod", "go.sum", ".gitattributes", "internal/version/version.go", "internal/version/archive.txt",
	} {
		data, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			t.Fatal(err)
		}
		w.write(filepath.Join(w.repository, name), string(data))
	}
	w.write(filepath.Join(w.repository, "cmd/say/main.go"), program)
	w.run(w.repository, "git", "init", "-q", "-b", "main")
	return w
}

func (w *buildEnv) write(name, text string) {
	w.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		w.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		w.Fatal(err)
	}
}

func (w *buildEnv) run(dir, name string, args ...string) string {
	w.Helper()
	cmd := exec.CommandContext(w.Context(), name, args...)
	cmd.Dir, cmd.Env = dir, w.env
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		w.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, stderr.String())
	}
	return string(out)
}

// commit commits all files. It returns the commit hash, and the "timestamp-hash" suffix of the commit's pseudo-version.
func (w *buildEnv) commit() (hash, suffix string) {
	w.Helper()
	w.run(w.repository, "git", "add", ".")
	w.run(w.repository, "git", "commit", "-q", "--allow-empty", "-m", "a step")
	out := w.run(w.repository, "git", "log", "-1", "--abbrev=12", "--date=format-local:%Y%m%d%H%M%S", "--format=%H %cd-%h")
	hash, suffix, _ = strings.Cut(strings.TrimSpace(out), " ")
	return hash, suffix
}

// expect builds the program and checks the version that it reports. source is either a directory for "go build" or
// a version for "go install".
func (w *buildEnv) expect(method, from string, want Build, flags ...string) {
	w.Helper()
	if filepath.IsAbs(from) {
		w.run(from, "go", append(append([]string{"build", "-o", w.root + "/bin/"}, flags...), "./cmd/say")...)
	} else {
		w.run(w.root, "go", append(append([]string{"install"}, flags...), modulePath+"/cmd/say@"+from)...)
	}
	var got Build
	if err := json.Unmarshal([]byte(w.run(w.root, filepath.Join(w.root, "bin", "say"))), &got); err != nil {
		w.Fatal(err)
	}
	if got.Go == "" {
		w.Errorf("%s: the program reports no Go version", method)
	}
	if got.Go = ""; got != want {
		w.Errorf("%s: got %+v, want %+v", method, got, want)
	}
}

// archived extracts a git archive of the revision, and returns the directory.
func (w *buildEnv) archived(revision string) string {
	w.Helper()
	dir := filepath.Join(w.root, "archives", revision)
	w.write(filepath.Join(dir, "README"), "")
	w.run(w.repository, "git", "archive", "-o", dir+".tar", revision)
	w.run(dir, "tar", "-xf", dir+".tar")
	return dir
}

// TestVersionForEachBuildMethod builds a program by each supported method, before, at and after a release.
func TestVersionForEachBuildMethod(t *testing.T) {
	t.Setenv("TZ", "UTC")
	w := newBuildEnv(t)
	first, suffix := w.commit()
	before := Build{Version: "v0.0.0-" + suffix, Commit: first}
	short := Build{Version: before.Version, Commit: first[:12]}
	w.expect("a checkout", w.repository, before)
	w.expect("an archive", w.archived(first), before)
	w.expect("go install", "main", short)
	cached := filepath.Join(w.root, "cache", modulePath+"@"+before.Version)
	w.expect("the module's zip, unpacked", cached, short)
	w.expect("the module's zip with -trimpath", cached, Build{Version: unknown}, "-trimpath")

	w.run(w.repository, "git", "tag", "v0.3.0")
	release := Build{Version: "v0.3.0", Commit: first}
	w.expect("a checkout of a release", w.repository, release, "-trimpath")
	w.expect("an archive of a release", w.archived("v0.3.0"), release, "-trimpath")
	w.expect("go install of a release", "v0.3.0", Build{Version: "v0.3.0", Commit: "v0.3.0"}, "-trimpath")

	w.write(filepath.Join(w.repository, "cmd/say/more.go"), "package main\n")
	w.expect("a changed checkout", w.repository, Build{Version: "v0.3.0+dirty", Commit: first, Dirty: true})
	second, suffix := w.commit()
	after := Build{Version: "v0.3.1-0." + suffix, Commit: second}
	w.expect("a checkout after a release", w.repository, after)

	// Sources inside an unrelated repository must not report that repository's commit.
	w.run(w.root, "git", "init", "-q")
	w.run(w.root, "git", "commit", "-q", "--allow-empty", "-m", "theirs")
	w.expect("an archive in another repository", w.archived(second), after)
	w.expect("a zip in another repository", cached, short)
	w.expect("a zip in another repository with -trimpath", cached, Build{Version: unknown}, "-trimpath")
}
