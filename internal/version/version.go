package version

import (
	"cmp"
	_ "embed"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/module"
)

const modulePath = "github.com/raftmark/raftmark"

// unknown is the toolchain's placeholder for an unknown version.
const unknown = "(devel)"

// Build identifies the sources and the toolchain of a program.
type Build struct {
	// Version is a tag, a pseudo-version, or "(devel)" if it is unknown.
	Version string
	// Commit is a git hash of at least 12 digits, or a tag if the hash is not available. It is "" if it is unknown.
	Commit string
	// Dirty is set if the working tree had uncommitted changes.
	Dirty bool
	// Go is the version of the toolchain.
	Go string
}

// String returns the build as one line for display.
func (b Build) String() string {
	text := b.Version
	if b.Commit != "" && b.Commit != b.Version {
		text += ", commit " + b.Commit
	}
	if b.Dirty {
		text += ", modified"
	}
	return text + ", " + b.Go
}

// printed matches the output of "raftmark version".
var printed = regexp.MustCompile(`(?m)^raftmark ([\w.+()-]+)(?:, commit ([\w.+-]+))?(, modified)?, (.+)$`)

// Parse returns the build that "raftmark version" printed.
func Parse(output string) (b Build, ok bool) {
	fields := printed.FindStringSubmatch(output)
	if fields == nil {
		return Build{}, false
	}

	b = Build{Version: fields[1], Commit: fields[2], Dirty: fields[3] != "", Go: fields[4]}
	if b.Commit == "" && b.Version != unknown {
		b.Commit = b.Version
	}
	return b, true
}

//go:embed archive.txt
var archive string

// Of returns the build of the running program.
func Of() Build {
	_, file, _, _ := runtime.Caller(0)
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return of(file, archive, info)
}

// of determines the build from the source path, archive.txt or the VCS stamp, in that order. The stamp comes last,
// because it may describe an unrelated repository that contains the sources.
func of(file, archive string, info *debug.BuildInfo) Build {
	b, ok := ofDir(file)
	if !ok {
		b, ok = ofArchive(archive)
	}
	if !ok {
		b = ofToolchain(info)
	}
	b.Go = runtime.Version()
	return b
}

// ofDir parses MODULE@VERSION from the path of a source file in the module cache or in an unpacked zip.
func ofDir(file string) (Build, bool) {
	_, after, found := strings.Cut(file, modulePath+"@")
	version, _, _ := strings.Cut(after, "/")
	// Ignore v0.0.0, the placeholder version that nested modules in this repository use to require the main module.
	return Build{Version: version, Commit: commitOf(version)}, found && version != "v0.0.0"
}

// commitOf returns the commit of a pseudo-version. It returns a tag unchanged.
func commitOf(version string) string {
	if commit, err := module.PseudoVersionRev(version); err == nil {
		return commit
	}
	return version
}

// described matches the output of git describe for a commit after a tag: TAG-DISTANCE-gHASH.
var described = regexp.MustCompile(`^(.+)-[0-9]+-g[0-9a-f]+$`)

// ofArchive parses archive.txt, which git archive fills in.
func ofArchive(text string) (Build, bool) {
	fields := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		// Git leaves placeholders that it does not support unexpanded.
		if !strings.ContainsAny(value, "$%") {
			fields[name] = value
		}
	}

	commit := fields["commit"]
	tag := fields["tag"]
	seconds, err := strconv.ParseInt(fields["time"], 10, 64)
	if err != nil || len(commit) < 12 {
		return Build{}, false
	}

	if after := described.FindStringSubmatch(tag); after != nil {
		tag = after[1]
	} else if tag != "" {
		return Build{Version: tag, Commit: commit}, true
	}
	return Build{Version: module.PseudoVersion("v0", tag, time.Unix(seconds, 0).UTC(), commit[:12]), Commit: commit}, true
}

// ofToolchain reads the toolchain's VCS stamp. It ignores a stamp from another repository, which it detects in two
// ways: the main module is not raftmark or nested in it, or the main module has no version because the repository's
// root has no go.mod.
func ofToolchain(info *debug.BuildInfo) Build {
	if info.Main.Path != modulePath && !strings.HasPrefix(info.Main.Path, modulePath+"/") {
		return Build{Version: unknown}
	}
	if info.Main.Version == "" || info.Main.Version == unknown {
		return Build{Version: unknown}
	}

	b := Build{Version: info.Main.Version, Commit: commitOf(info.Main.Version)}
	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			b.Commit = setting.Value
		case "vcs.modified":
			b.Dirty = setting.Value == "true"
		}
	}
	return b
}

// Cgo returns "enabled" or "disabled" for the CGO_ENABLED of a build, or "" if it is unknown. info may be nil.
func Cgo(info *debug.BuildInfo) string {
	for _, setting := range cmp.Or(info, &debug.BuildInfo{}).Settings {
		if setting.Key == "CGO_ENABLED" {
			return map[string]string{"0": "disabled", "1": "enabled"}[setting.Value]
		}
	}
	return ""
}
