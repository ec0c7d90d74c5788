package model

import (
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// Builds returns the distinct builds that raftmark's nodes ran: those of the axis program, or else the benchmark's own.
func Builds(m *result.Manifest) (builds []result.Build) {
	if len(m.Programs) == 0 {
		return []result.Build{{Version: m.Version, Commit: m.Commit, Dirty: m.Dirty}}
	}

	for _, program := range slices.Sorted(maps.Keys(m.Programs)) {
		if build := BuildOf(m, program); !slices.Contains(builds, build) {
			builds = append(builds, build)
		}
	}
	return builds
}

// BuildOf returns the build of a value of the axis program. If its commit is unknown, as in older results, the checksum
// of the executable takes the place of the version.
func BuildOf(m *result.Manifest, program string) result.Build {
	build := m.Builds[program]
	if sum := m.Programs[program]; build.Commit == "" {
		build.Version = "SHA-256 " + sum[:min(12, len(sum))]
	}
	return build
}

// Commits names each of the [Builds] by the first digits of its commit, and appends dirty to a modified one. A program
// without a commit is named by its checksum. The benchmark's own build is then omitted.
func Commits(m *result.Manifest, digits int, dirty string) (names []string) {
	for _, build := range Builds(m) {
		commit := build.Commit[:min(digits, len(build.Commit))]
		switch {
		case commit != "" && build.Dirty:
			names = append(names, commit+dirty)
		case commit != "":
			names = append(names, commit)
		case len(m.Programs) > 0:
			names = append(names, build.Version)
		}
	}
	return names
}
