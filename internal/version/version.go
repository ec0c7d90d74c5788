package version

import (
	_ "embed"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/module"
)

// modulePath is that of this module.
const modulePath = "github.com/raftmark/raftmark"

// unknown is what the toolchain calls the version of sources that it knows nothing of.
const unknown = "(devel)"

// Build is what a program was built from.
type Build struct {
	// Version is a tag, a pseudo-version, or "(devel)" when it is not known.
	Version string
	// Commit is what git knows the commit by: its hash, of 12 digits at least, or its tag where the sources say no more;
	// "" when it is not known.
	Commit string
	// Dirty: the commit's files had been changed.
	Dirty bool
	// Go is the version of the toolchain.
	Go string
}

// String is the line that people are shown.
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

//go:embed archive.txt
var archive string

// Of returns what this program was built from.
func Of() Build {
	_, file, _, _ := runtime.Caller(0)
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return of(file, archive, info)
}

// of asks the sources first. The toolchain takes any repository around them for theirs.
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

// ofFolder reads MODULE@VERSION from the path of a source file, which is in the module cache or in an unpacked zip.
func ofDir(file string) (Build, bool) {
	_, after, found := strings.Cut(file, modulePath+"@")
	version, _, _ := strings.Cut(after, "/")
	// v0.0.0 is the placeholder with which a module in this repository requires this one.
	return Build{Version: version, Commit: commitOf(version)}, found && version != "v0.0.0"
}

// commitOf returns the commit of a pseudo-version. A tag is the name of its own.
func commitOf(version string) string {
	if commit, err := module.PseudoVersionRev(version); err == nil {
		return commit
	}
	return version
}

// described is what git says of a commit after a tag: the tag, how many commits ago, and the commit.
var described = regexp.MustCompile(`^(.+)-[0-9]+-g[0-9a-f]+$`)

// ofArchive reads archive.txt, which git filled in if the sources are from an archive of a commit.
func ofArchive(text string) (Build, bool) {
	fields := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		// A git that does not know a placeholder leaves it as it is.
		if !strings.ContainsAny(value, "$%") {
			fields[name] = value
		}
	}
	commit, tag := fields["commit"], fields["tag"]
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

// ofToolchain reads the toolchain's stamp. That of another module is of another repository, unless it is one below this
// one; and so is a commit without a version, for the toolchain found no module where the repository begins.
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
