package nodehost

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// Raftmark locates raftmark on a host. It tries the current executable, then that executable's directory, and then
// PATH.
func Raftmark(h *product.Host) string {
	if h != nil {
		return h.Raftmark
	}

	const name = "raftmark"
	own, err := program.Path()
	if err != nil {
		return name
	}
	if info, ok := debug.ReadBuildInfo(); ok && strings.TrimSuffix(info.Path, ".test") == info.Main.Path+"/cmd/"+name {
		return own
	}
	if sibling, err := exec.LookPath(filepath.Join(filepath.Dir(own), name)); err == nil {
		return sibling
	}
	return name
}

// Missing returns the programs that are not installed on a host. Each is a path, or a name on PATH.
func Missing(ctx context.Context, h *product.Host, programs []string) ([]string, error) {
	return on(ctx, h, opMissing, missing, programs)
}

func missing(_ context.Context, programs []string) ([]string, error) {
	return product.Product{Programs: programs}.Missing(), nil
}

// Find returns the path of a program in the absolute directories of a PATH on a host, or "".
func Find(ctx context.Context, h *product.Host, name, path string) (string, error) {
	return on(ctx, h, opFind, find, findRequest{Name: name, Path: path})
}

type findRequest struct{ Name, Path string }

func find(_ context.Context, r findRequest) (string, error) {
	for _, dir := range filepath.SplitList(r.Path) {
		if found, err := exec.LookPath(filepath.Join(dir, r.Name)); err == nil && filepath.IsAbs(dir) {
			return found, nil
		}
	}
	return "", nil
}

// IsScript reports whether a program can be found and read on a host, and starts with "#!".
func IsScript(ctx context.Context, h *product.Host, name string) (bool, error) {
	return on(ctx, h, opIsScript, isScript, name)
}

func isScript(ctx context.Context, name string) (bool, error) {
	path, _ := exec.LookPath(name)                             // after an error, the path is empty
	start, _ := readLog(ctx, logRequest{Path: path, Bytes: 2}) // an unreadable program is not a script
	return string(start.Head) == "#!", nil
}

// CheckUnchanged returns an error if one of the programs has changed since an earlier check. local remembers the
// programs of this host. An agent remembers its own.
func CheckUnchanged(ctx context.Context, h *product.Host, local *program.Watch, programs []string) error {
	_, err := on(ctx, h, opUnchanged, unchanged(local), programs)
	return err
}

func unchanged(watch *program.Watch) func(context.Context, []string) (struct{}, error) {
	return func(_ context.Context, programs []string) (struct{}, error) {
		for _, name := range programs {
			if err := watch.Check(name); err != nil {
				return struct{}{}, err
			}
		}
		return struct{}{}, nil
	}
}

// Command runs each request as a process on a host, as [driver.Command] does. It implements [driver.Client].
type Command struct {
	On  *product.Host `json:"-"`
	Dir string        // working directory
	Env []string      // additional variables, NAME=VALUE
	// User is the name of the user that runs the process. It is ignored unless the host runs raftmark as root.
	User string
}

// invocation is one run of a Command.
type invocation struct {
	Command
	Args []string
}

// With implements [driver.Client].
func (c Command) With(_ context.Context, _ *loadgen.Op, use func(driver.Sender) error) error {
	return use(c)
}

// Send implements [driver.Sender].
func (c Command) Send(ctx context.Context, r driver.Request) (driver.Reply, error) {
	return on(ctx, c.On, opRun, run, invocation{Command: c, Args: r.Args})
}

// Close implements [driver.Client].
func (Command) Close() error { return nil }

func run(ctx context.Context, i invocation) (driver.Reply, error) {
	owner, err := credentialOf(i.User)
	if err != nil {
		return driver.Reply{}, err
	}
	if len(i.Args) == 0 {
		return driver.Reply{}, errors.New("the command is empty")
	}
	return driver.Command{Dir: i.Dir, Env: i.Env, User: owner}.Send(ctx, driver.Request{Args: i.Args})
}
