package build

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

// newTestRepository creates a Git repository and returns a Builder that builds it with command. The file "server"
// contains "one" in the first commit, "two" in the second commit, and "three" in the working tree.
func newTestRepository(t *testing.T, command string) *Builder {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	b := &Builder{Command: command, Repository: t.TempDir()}
	runShell(t, b.Repository, `g init -q .; for v in one two; do echo $v >server; g add server; g commit -qm $v; done
		echo three >server`)
	t.Cleanup(func() {
		dir := b.dir
		if err := b.Close(); err != nil {
			t.Error(err)
		}
		worktrees, _ := b.git(context.Background(), "worktree", "list")
		text, _ := os.ReadFile(filepath.Join(b.Repository, "server"))
		if _, err := os.Stat(dir); err == nil || strings.Contains(worktrees, "\n") || string(text) != "three\n" {
			t.Errorf("after Close: got stat error %v, worktrees %q and file content %q; "+
				"want no build directory, one worktree and an unchanged file", err, worktrees, text)
		}
	})
	return b
}

func buildRevision(ctx context.Context, t *testing.T, b *Builder, name string) (Build, error) {
	build, err := b.Resolve(ctx, name)
	if err == nil {
		err = b.Make(ctx, &build, filepath.Join(t.TempDir(), "log"))
	}
	return build, err
}

func TestBuildUsesCommittedContentOfRevision(t *testing.T) {
	b := newTestRepository(t, `install server "$RAFTMARK_OUTPUT"`)
	for name, want := range map[string]string{"HEAD^": "one\n", "HEAD": "two\n", "@": "two\n"} {
		build, err := buildRevision(t.Context(), t, b, name)
		text, _ := os.ReadFile(build.Path)
		if err != nil || string(text) != want || b.Uncommitted(t.Context(), build) != (name != "HEAD^") {
			t.Errorf("%s: got content %q and error %v; want content %q, and a report of uncommitted changes only for HEAD",
				name, text,
				err, want)
		}
		if fileBuild, err := buildRevision(t.Context(), t, b, build.Path); err != nil || fileBuild.Commit != "" ||
			fileBuild.SHA256 != build.SHA256 {
			t.Errorf("%s, resolved by its file path: got %+v and error %v, want the same checksum and no commit", name,
				fileBuild,
				err)
		}
	}
}

// runShell runs a script in dir. The script can call the shell function g, which runs git with a test identity.
func runShell(t *testing.T, dir, script string) {
	t.Helper()
	cmd := exec.Command("sh", "-ec",
		`g() { git -c user.name=t -c user.email=t@example.com -c protocol.file.allow=always "$@"; }; `+script)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

func TestSubmodulesAreCheckedOutAtTheirRecordedCommits(t *testing.T) {
	b := newTestRepository(t, `install lib/inner/server "$RAFTMARK_OUTPUT"`)
	t.Setenv("LIB", t.TempDir())
	runShell(t, b.Repository, `g clone -q . "$LIB"; g -C "$LIB" submodule -q add "$PWD" inner; g -C "$LIB" commit -qm inner
		g submodule -q add "$LIB" lib; g submodule -q update --init --recursive; g commit -qm lib
		g -C lib/inner checkout -q HEAD^; g -C lib commit -qam older; g commit -qm older lib`)
	for name, want := range map[string]string{"HEAD^": "two\n", "HEAD": "one\n"} {
		build, err := buildRevision(t.Context(), t, b, name)
		if text, _ := os.ReadFile(build.Path); err != nil || string(text) != want || build.Notes != nil {
			t.Errorf("%s: got content %q, error %v and notes %q; want content %q and no notes", name, text, err, build.Notes,
				want)
		}
	}
	runShell(t, b.Repository, `g submodule -q deinit -f lib; g commit -q --allow-empty -m empty`)
	if _, err := buildRevision(t.Context(), t, b, "HEAD"); err == nil ||
		!strings.Contains(err.Error(), "lacks the submodule lib") {
		t.Errorf("got %v, want an error that names the missing submodule", err)
	}
}

func TestResolveMergeBaseAndShallowClone(t *testing.T) {
	b := newTestRepository(t, "")
	shallowClone := &Builder{Repository: t.TempDir()}
	t.Setenv("CLONE", shallowClone.Repository)
	runShell(t, b.Repository, `g branch side "$(g commit-tree -p HEAD^ -m side 'HEAD^{tree}')"
		g clone -q --depth=1 "file://$PWD" "$CLONE"`)
	want, _ := b.git(t.Context(), "rev-parse", "HEAD^")
	for _, name := range []string{"side...HEAD", "side..."} {
		if got, err := b.Resolve(t.Context(), name); err != nil || got.Commit != want {
			t.Errorf("%s: got build %+v and error %v, want commit %s", name, got, err, want)
		}
	}
	if _, err := shallowClone.Resolve(t.Context(), "HEAD^"); err == nil || !strings.Contains(err.Error(), "--unshallow") {
		t.Errorf("got %v, want a hint to deepen the clone", err)
	}
}

func TestBuildIgnoresGitHookEnvironment(t *testing.T) {
	b := newTestRepository(t, `git reset -q --hard && install server "$RAFTMARK_OUTPUT"`)
	index := filepath.Join(b.Repository, ".git", "index")
	t.Setenv("GIT_INDEX_FILE", index)
	t.Setenv("GIT_DIR", filepath.Dir(index))
	t.Setenv("GIT_WORK_TREE", b.Repository)
	before, _ := os.ReadFile(index)
	_, err := buildRevision(t.Context(), t, b, "HEAD^")
	if after, _ := os.ReadFile(index); err != nil || string(after) != string(before) {
		t.Errorf("got error %v, want no error and an unchanged Git index", err)
	}
}

func TestAmbiguousAndReplacedExecutablesAreErrors(t *testing.T) {
	b := newTestRepository(t, "")
	t.Chdir(t.TempDir())
	write := func(text string) {
		if err := os.WriteFile("HEAD", []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}

	write("one")
	if _, err := b.Resolve(t.Context(), "HEAD"); err == nil || !strings.Contains(err.Error(), "./HEAD or HEAD~0") {
		t.Errorf("got %v, want an error that suggests ./HEAD for the file and HEAD~0 for the revision", err)
	}

	build, err := buildRevision(t.Context(), t, b, "./HEAD")
	if err != nil || build.Verify() != nil {
		t.Fatalf("got build error %v and Verify error %v, want neither", err, build.Verify())
	}

	write("two")
	if build.Verify() == nil {
		t.Error("got no error for a replaced executable")
	}
}

func TestBuildErrorsReportCause(t *testing.T) {
	b := newTestRepository(t, `if grep -q one server; then echo no compiler; exit 7; fi`)
	for name, want := range map[string]string{
		"HEAD^":                               "exit status 7: no compiler",
		"HEAD":                                "did not create an executable",
		"--all":                               "neither an executable",
		filepath.Join(b.Repository, "server"): "is not executable",
	} {
		if _, err := buildRevision(t.Context(), t, b, name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
}

func TestInterruptKillsBuildAndItsChildren(t *testing.T) {
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}

	t.Setenv("FIFO", fifo)
	b := newTestRepository(t, `sleep 600 >"$FIFO" & wait`)
	ctx, cancel := context.WithCancel(t.Context())
	childExited := make(chan struct{})
	go func() {
		defer close(childExited)
		pipe, _ := os.Open(fifo) // returns once the child process has opened the FIFO
		cancel()
		_, _ = pipe.Read(make([]byte, 1)) // returns when the child has exited
		_ = pipe.Close()
	}()
	if _, err := buildRevision(ctx, t, b, "HEAD"); err == nil || ctx.Err() == nil {
		t.Fatalf("got %v, want an interrupted build", err)
	}
	<-childExited
}

func TestGitRunsInNewSession(t *testing.T) {
	if _, err := os.Stat("/proc/self/stat"); err != nil {
		t.Skip("the host has no /proc")
	}
	out, err := git(t.Context(), t.TempDir(), nil, "-c", "alias.ids=!cut -d' ' -f5,6 /proc/self/stat", "ids")
	if group, session, _ := strings.Cut(out, " "); err != nil || group != session {
		t.Errorf("got process group and session IDs %q and error %v, want equal IDs", out, err)
	}
}

// With other settings, the first comparison would compile every package again.
func TestDefaultCommandHasTheSettingsOfTheMakefile(t *testing.T) {
	root := filepath.Join("..", "..", "..", "..", "..")
	need.Checkout(t, root)
	makefile, err := os.ReadFile(filepath.Join(root, "Makefile"))
	if err != nil {
		t.Fatal(err)
	}

	_, flags, _ := strings.Cut(string(makefile), "\nBUILDFLAGS    = $(TRIMPATH) $(if $(filter 1,$(DEBUG)),,")
	flags, _, _ = strings.Cut(flags, ")\n")
	if want := "go build -trimpath " + flags + " -buildvcs"; !strings.Contains(DefaultCommand, want) {
		t.Errorf("got the command %s, want %q in it", DefaultCommand, want)
	}
}
