package version

import (
	"runtime"
	"runtime/debug"
	"testing"
)

const (
	commitHash    = "4c592127d5ae9cf3bd3b3e4a1bd4b1b7a3a1d9b2"
	pseudoVersion = "v0.0.0-20261221205442-4c592127d5ae"
)

// TestOfDerivesVersionFromArchiveAndBuildInfo covers the cases that TestVersionForEachBuildMethod cannot build, such as
// archives created by other versions of git, and third-party programs that import this module.
func TestOfDerivesVersionFromArchiveAndBuildInfo(t *testing.T) {
	buildInfoWithVCS := func(path, version string) *debug.BuildInfo {
		return &debug.BuildInfo{
			Main: debug.Module{Path: path, Version: version},
			Settings: []debug.BuildSetting{
				{Key: "vcs.revision", Value: commitHash}, {Key: "vcs.modified", Value: "true"},
			},
		}
	}

	const archive = "commit $Format:%H$\n" // as in a clone; the real one is expanded if the tests run in an archive
	const sourceFile = "/src/raftmark/internal/version/version.go"
	for _, c := range []struct {
		name, file, archive string
		info                *debug.BuildInfo
		want                Build
	}{
		{"no build information", sourceFile, archive, &debug.BuildInfo{}, Build{Version: "(devel)"}},
		{"nested module built with -trimpath", modulePath + "@v0.0.0/internal/version/version.go", archive,
			buildInfoWithVCS(modulePath+"/bench/peers", pseudoVersion),
			Build{Version: pseudoVersion, Commit: commitHash, Dirty: true}},
		{"nested module", sourceFile, archive, buildInfoWithVCS(modulePath+"/bench/peers", pseudoVersion+"+dirty"),
			Build{Version: pseudoVersion + "+dirty", Commit: commitHash, Dirty: true}},
		{"third-party program with a local copy of the sources", sourceFile, archive,
			buildInfoWithVCS("example.com/theirs", "v7.0.0"),
			Build{Version: "(devel)"}},
		{"third-party program", "/go/pkg/mod/" + modulePath + "@v1.2.3/internal/version/version.go", archive,
			buildInfoWithVCS("example.com/theirs", "v7.0.0"), Build{Version: "v1.2.3", Commit: "v1.2.3"}},
		{"archive created by a git version that does not expand the describe placeholder", sourceFile,
			"commit " + commitHash + "\ntime 1797886482\ntag %(describe:tags=true,match=v*)\n", buildInfoWithVCS(modulePath, ""),
			Build{Version: pseudoVersion, Commit: commitHash}},
		{"archive of a git tree object, which has no commit", sourceFile, "commit \ntime \ntag \n", &debug.BuildInfo{},
			Build{Version: "(devel)"}},
	} {
		c.want.Go = runtime.Version()
		if got := of(c.file, c.archive, c.info); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestString(t *testing.T) {
	got := Build{Version: "v1.2.3", Commit: commitHash, Dirty: true, Go: "go1.26.0"}.String()
	if want := "v1.2.3, commit " + commitHash + ", modified, go1.26.0"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
