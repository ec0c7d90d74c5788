package version

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

// programSource is the source of a program that prints its version information.
const programSource = `package main

import (
	"encoding/json"
	"os"

	"` + modulePath + `/internal/version"
)

func main() { _ = json.NewEncoder(os.Stdout).Encode(version.Of()) }
`

// buildEnv is an offline build environment with a git repository that contains this package and a small program. The go
// command fetches the module from that repository, and the module's dependencies from the local module cache.
type buildEnv struct {
	*testing.T
	root, repository string
	env              []string
}

func newBuildEnv(t *testing.T) *buildEnv {
	e := &buildEnv{T: t, root: t.TempDir()}
	e.repository = filepath.Join(e.root, modulePath)
	e.write(filepath.Join(e.root, "gitconfig"), "[user]\n\tname = test\n\temail = test@example.com\n"+
		"[url \"file://"+e.root+"/\"]\n\tinsteadOf = https://\n")
	cache := strings.TrimSpace(e.run(".", "go", "env", "GOMODCACHE"))
	e.env = append(os.Environ(), "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL="+filepath.Join(e.root, "gitconfig"),
		"GOFLAGS=-modcacherw", "GOWORK=off", "GOSUMDB=off", "GOVCS=*:git", "GOMODCACHE="+filepath.Join(e.root, "cache"),
		"GOPROXY=file://"+cache+"/cache/download", "GONOPROXY="+modulePath, "GOBIN="+filepath.Join(e.root, "bin"))
	for _, name := range []string{
		"go.mod", "go.sum", ".gitattributes", "internal/version/version.go", "internal/version/archive.txt",
	} {
		data, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			t.Fatal(err)
		}
		e.write(filepath.Join(e.repository, name), string(data))
	}

	e.write(filepath.Join(e.repository, "cmd/say/main.go"), programSource)
	e.run(e.repository, "git", "init", "-q", "-b", "main")
	return e
}

func (e *buildEnv) write(name, text string) {
	e.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		e.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		e.Fatal(err)
	}
}

func (e *buildEnv) run(dir, name string, args ...string) string {
	e.Helper()
	cmd := exec.CommandContext(e.Context(), name, args...)
	cmd.Dir = dir
	cmd.Env = e.env
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		e.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, stderr.String())
	}
	return string(out)
}

// commit commits all files. It returns the commit hash, and the "timestamp-hash" suffix of the commit's pseudo-version.
func (e *buildEnv) commit() (hash, suffix string) {
	e.Helper()
	e.run(e.repository, "git", "add", ".")
	e.run(e.repository, "git", "commit", "-q", "--allow-empty", "-m", "a step")
	out := e.run(e.repository, "git", "log", "-1", "--abbrev=12", "--date=format-local:%Y%m%d%H%M%S", "--format=%H %cd-%h")
	hash, suffix, _ = strings.Cut(strings.TrimSpace(out), " ")
	return hash, suffix
}

// checkBuild builds the program and checks the version that it reports. source is either a directory for "go build" or
// a version for "go install".
func (e *buildEnv) checkBuild(method, source string, want Build, flags ...string) {
	e.Helper()
	if filepath.IsAbs(source) {
		e.run(source, "go", append(append([]string{"build", "-o", e.root + "/bin/"}, flags...), "./cmd/say")...)
	} else {
		e.run(e.root, "go", append(append([]string{"install"}, flags...), modulePath+"/cmd/say@"+source)...)
	}
	var got Build
	if err := json.Unmarshal([]byte(e.run(e.root, filepath.Join(e.root, "bin", "say"))), &got); err != nil {
		e.Fatal(err)
	}
	if got.Go == "" {
		e.Errorf("%s: the program reports no Go version", method)
	}
	got.Go = ""
	if got != want {
		e.Errorf("%s: got %+v, want %+v", method, got, want)
	}
}

// extractArchive extracts a git archive of the revision, and returns the directory.
func (e *buildEnv) extractArchive(revision string) string {
	e.Helper()
	dir := filepath.Join(e.root, "archives", revision)
	e.write(filepath.Join(dir, "README"), "")
	e.run(e.repository, "git", "archive", "-o", dir+".tar", revision)
	e.run(dir, "tar", "-xf", dir+".tar")
	return dir
}

// TestVersionForEachBuildMethod builds a program with each supported method: before the first release tag, at the tag,
// and after the tag.
func TestVersionForEachBuildMethod(t *testing.T) {
	need.FullSuite(t)
	t.Setenv("TZ", "UTC")
	e := newBuildEnv(t)
	firstCommit, suffix := e.commit()
	preReleaseBuild := Build{Version: "v0.0.0-" + suffix, Commit: firstCommit}
	withShortHash := Build{Version: preReleaseBuild.Version, Commit: firstCommit[:12]}
	e.checkBuild("a checkout", e.repository, preReleaseBuild)
	e.checkBuild("an archive", e.extractArchive(firstCommit), preReleaseBuild)
	e.checkBuild("go install", "main", withShortHash)
	moduleCacheDir := filepath.Join(e.root, "cache", modulePath+"@"+preReleaseBuild.Version)
	e.checkBuild("an unpacked module zip", moduleCacheDir, withShortHash)
	e.checkBuild("an unpacked module zip with -trimpath", moduleCacheDir, Build{Version: unknown}, "-trimpath")

	e.run(e.repository, "git", "tag", "v0.3.0")
	releaseBuild := Build{Version: "v0.3.0", Commit: firstCommit}
	e.checkBuild("a checkout of a release", e.repository, releaseBuild, "-trimpath")
	e.checkBuild("an archive of a release", e.extractArchive("v0.3.0"), releaseBuild, "-trimpath")
	e.checkBuild("go install of a release", "v0.3.0", Build{Version: "v0.3.0", Commit: "v0.3.0"}, "-trimpath")

	e.write(filepath.Join(e.repository, "cmd/say/more.go"), "package main\n")
	e.checkBuild("a checkout with uncommitted changes", e.repository,
		Build{Version: "v0.3.0+dirty", Commit: firstCommit, Dirty: true})
	secondCommit, suffix := e.commit()
	postReleaseBuild := Build{Version: "v0.3.1-0." + suffix, Commit: secondCommit}
	e.checkBuild("a checkout after a release", e.repository, postReleaseBuild)

	// Sources inside an unrelated repository must not report that repository's commit.
	e.run(e.root, "git", "init", "-q")
	e.run(e.root, "git", "commit", "-q", "--allow-empty", "-m", "theirs")
	e.checkBuild("an archive in another repository", e.extractArchive(secondCommit), postReleaseBuild)
	e.checkBuild("a module zip in another repository", moduleCacheDir, withShortHash)
	e.checkBuild("a module zip in another repository with -trimpath", moduleCacheDir, Build{Version: unknown}, "-trimpath")
}
