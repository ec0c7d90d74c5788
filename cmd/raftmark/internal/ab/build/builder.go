package build

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/redact"
	"github.com/raftmark/raftmark/internal/version"
)

const (
	// OutputVariable is the environment variable that tells a build command where to write the executable.
	OutputVariable = "RAFTMARK_OUTPUT"
	// DefaultCommand builds raftmark. It has the settings of make build, so that both share the build cache.
	DefaultCommand = `CGO_ENABLED="${CGO_ENABLED:-0}" go build -trimpath -gcflags=all=-dwarf=false -ldflags=-w ` +
		`-buildvcs=false -o "$` + OutputVariable + `" ./cmd/raftmark`
)

// hookVariables tie a git command to the user's repository.
var hookVariables = []string{"GIT_INDEX_FILE", "GIT_DIR", "GIT_WORK_TREE"}

// Build is one side of a comparison.
type Build struct {
	// Name is the executable path or git revision that the user specified.
	Name string `json:"name"`
	// Commit is set if Name is a revision.
	Commit string `json:"commit,omitempty"`
	// SHA256 is the executable's checksum, and Path its absolute path. Both are set after [Builder.Make].
	SHA256 string `json:"sha256"`
	Path   string `json:"-"`
	// Cgo is as in [version.Cgo], and Notes are warnings about the checkout. Both are set after [Builder.Make].
	Cgo   string   `json:"cgo,omitempty"`
	Notes []string `json:"-"`
}

// Builder builds revisions. It is not safe for concurrent use.
type Builder struct {
	// Command is the shell command that builds a revision. It runs in the root of the revision's worktree.
	Command string
	// Repository is a directory in the repository. Default: the current directory.
	Repository string

	dir       string            // temporary directory, created on first use
	worktrees []string          // removed by Close
	built     map[string]string // executable paths, by commit
}

// Resolve determines whether name is an executable or a revision, without building it. An ambiguous name is an error.
// As in git, A...B is the merge base of two revisions.
func (b *Builder) Resolve(ctx context.Context, name string) (Build, error) {
	info, err := os.Stat(name)
	isFile := err == nil && info.Mode().IsRegular()
	commit, err := b.commit(ctx, name)
	switch executable := isFile && info.Mode()&0o111 != 0; {
	case executable && err == nil:
		return Build{}, fmt.Errorf("%q is both an executable file and a git revision; write ./%[1]s or %[1]s~0", name)
	case executable:
		path, err := filepath.Abs(name)
		return Build{Name: name, Path: path}, err
	case err == nil:
		return Build{Name: name, Commit: commit}, nil
	case isFile:
		return Build{}, fmt.Errorf("%q is not executable", name)
	}

	if shallow, _ := b.git(ctx, "rev-parse", "--is-shallow-repository"); shallow == "true" {
		return Build{}, fmt.Errorf("%q is neither an executable file nor a revision of this shallow clone; "+
			"fetch its branch with git fetch --unshallow, or set fetch-depth: 0 in actions/checkout", name)
	}
	return Build{}, fmt.Errorf("%q is neither an executable file nor a git revision (%w)", name, err)
}

func (b *Builder) commit(ctx context.Context, name string) (string, error) {
	commit, err := b.git(ctx, "rev-parse", "--verify", "--end-of-options", name+"^{commit}")
	if left, right, ok := strings.Cut(name, "..."); ok && err != nil {
		return b.git(ctx, "merge-base", "--end-of-options", cmp.Or(left, "HEAD"), cmp.Or(right, "HEAD"))
	}
	return commit, err
}

// Uncommitted reports whether build is the checked-out commit and the tracked files have uncommitted changes.
func (b *Builder) Uncommitted(ctx context.Context, build Build) bool {
	if build.Commit == "" {
		return false
	}
	head, _ := b.git(ctx, "rev-parse", "HEAD")
	changes, _ := b.git(ctx, "--no-optional-locks", "status", "--porcelain", "--untracked-files=no")
	return head == build.Commit && changes != ""
}

// Make builds a revision, unless the same commit was built before, and sets Path and SHA256. The log parameter names
// the file that receives the output of the build command.
func (b *Builder) Make(ctx context.Context, build *Build, log string) (err error) {
	if build.Commit != "" {
		if b.built[build.Commit] == "" {
			if err := b.compile(ctx, build, log); err != nil {
				return fmt.Errorf("build %s: %w%s", build.Name, err, strings.Join(append([]string{""}, build.Notes...), " "))
			}
		}
		build.Path = b.built[build.Commit]
	}

	image, err := program.Image(build.Path)
	if err != nil {
		return err
	}
	if info, err := buildinfo.ReadFile(image); err == nil {
		build.Cgo = version.Cgo(info)
	}

	build.SHA256, err = checksum.File(image)
	return err
}

// Verify returns an error if the executable has changed since [Builder.Make].
func (b Build) Verify() error {
	image, err := program.Image(b.Path)
	if err != nil {
		return err
	}
	sum, err := checksum.File(image)
	if err == nil && sum != b.SHA256 {
		return fmt.Errorf("%s was replaced during the comparison; compare a copy of it", b.Name)
	}
	return err
}

func (b *Builder) compile(ctx context.Context, build *Build, log string) error {
	commit := build.Commit
	if b.dir == "" {
		dir, err := os.MkdirTemp("", "raftmark-ab-")
		if err != nil {
			return err
		}
		b.built = map[string]string{}
		if b.dir, err = filepath.Abs(dir); err != nil {
			return err
		}
	}

	tree := filepath.Join(b.dir, commit)
	executable := filepath.Join(b.dir, commit+".bin")

	// Ignore cancellation, because an interrupted checkout would leave a locked worktree behind.
	_, err := b.git(context.WithoutCancel(ctx), "-c", "core.hooksPath="+os.DevNull, "worktree", "add", "--quiet",
		"--detach", tree, commit)
	if err != nil {
		return err
	}

	b.worktrees = append(b.worktrees, tree)
	root, _ := b.git(ctx, "rev-parse", "--show-toplevel") // empty in a bare repository
	for _, missing := range checkOutSubmodules(ctx, root, tree, "") {
		build.Notes = append(build.Notes,
			fmt.Sprintf("The temporary worktree of %s lacks the submodule %v.", build.Name, missing))
	}

	output, err := os.Create(log)
	if err != nil {
		return err
	}
	defer func() { _ = output.Close() }()

	cmd := exec.CommandContext(ctx, "sh", "-c", b.Command)
	cmd.Dir = tree
	cmd.Stdout = output
	cmd.Stderr = output

	// GOTMPDIR points into b.dir, so that Close also removes the temporary files of a killed compiler.
	cmd.Env = append(environWithout(cmd, hookVariables...), OutputVariable+"="+executable, "GOTMPDIR="+b.dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	failure := cmd.Run()
	if err := b.redactLog(log); err != nil {
		return err
	}

	if failure != nil {
		return child.End{How: failure.Error(), Tail: child.Tail(log, 0), Log: log}
	}
	if _, err := exec.LookPath(executable); err != nil {
		return fmt.Errorf("the build command did not create an executable at $%s", OutputVariable)
	}

	b.built[commit] = executable
	return nil
}

// redactLog removes secrets from the output of a build, because CI jobs upload it.
func (b *Builder) redactLog(log string) error {
	text, err := os.ReadFile(log)
	if err != nil {
		return err
	}
	return os.WriteFile(log, []byte(redact.New().WithCommands(b.Command).Text(string(text))), 0o644)
}

// Close removes the worktrees and the executables.
func (b *Builder) Close() error {
	var errs []error
	for _, tree := range b.worktrees {
		_, err := b.git(context.Background(), "worktree", "remove", "--force", tree)
		errs = append(errs, err)
	}
	if b.dir != "" {
		errs = append(errs, os.RemoveAll(b.dir))
	}
	b.dir = ""
	b.worktrees = nil
	b.built = nil
	return errors.Join(errs...)
}

// git runs a git command in the user's repository.
func (b *Builder) git(ctx context.Context, args ...string) (string, error) {
	return git(ctx, b.Repository, []string{"GIT_INDEX_FILE"}, args...)
}

// git returns the trimmed output of a git command. The command has its own session, so Ctrl-C does not reach it, and
// neither git nor ssh can prompt on the terminal. It does not inherit the variables in unset.
func git(ctx context.Context, dir string, unset []string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	var stderr strings.Builder
	cmd.Dir = dir
	cmd.Stderr = &stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Env = append(environWithout(cmd, unset...), "GIT_TERMINAL_PROMPT=0")
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git: %s", cmp.Or(strings.Join(strings.Fields(stderr.String()), " "), err.Error()))
	}
	return strings.TrimSpace(string(out)), nil
}

// environWithout returns the environment of cmd without the named variables. Git sets variables such as GIT_DIR when it
// runs a hook, and they would make a temporary checkout modify the user's index or working tree.
func environWithout(cmd *exec.Cmd, names ...string) []string {
	return slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(names, name)
	})
}
