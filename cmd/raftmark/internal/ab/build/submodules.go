package build

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// checkOutSubmodules fills the submodules of the directory dir in tree, recursively, from the user's checkout in root.
// It returns one error per submodule that stays empty, because the build may not need it.
//
// Note: git submodule update would clone each submodule again, without the credentials that a CI job configures in the
// checkout, and would change the user's configuration.
func checkOutSubmodules(ctx context.Context, root, tree, dir string) (missing []error) {
	entries, err := git(ctx, filepath.Join(tree, dir), hookVariables, "ls-tree", "-r", "-z", "HEAD")
	if err != nil {
		return []error{fmt.Errorf("list (%w)", err)}
	}

	for entry := range strings.SplitSeq(entries, "\x00") {
		if link, ok := strings.CutPrefix(entry, "160000 commit "); ok {
			commit, path, _ := strings.Cut(link, "\t")
			path = filepath.Join(dir, path)
			if err := copyCommit(ctx, filepath.Join(root, path), filepath.Join(tree, path), commit); err != nil {
				missing = append(missing, fmt.Errorf("%s (%w)", path, err))
			} else {
				missing = append(missing, checkOutSubmodules(ctx, root, tree, path)...)
			}
		}
	}

	return missing
}

// copyCommit checks out a commit of the repository source in the empty directory target. If source lacks the commit, as
// a shallow clone may, source first fetches it from its origin.
func copyCommit(ctx context.Context, source, target, commit string) error {
	if _, err := os.Stat(filepath.Join(source, ".git")); err != nil || !filepath.IsAbs(source) {
		return errors.New("it is not checked out; run git submodule update --init --recursive")
	}

	run := func(dir string, args ...string) error {
		_, err := git(ctx, dir, hookVariables, append([]string{"-c", "core.hooksPath=" + os.DevNull}, args...)...)
		return err
	}
	if run(source, "cat-file", "-e", commit) != nil {
		if err := run(source, "fetch", "--quiet", "--no-tags", "origin", commit); err != nil {
			return err
		}
	}

	for _, args := range [][]string{
		{"init", "--quiet"}, {"fetch", "--quiet", "--depth=1", source, commit}, {"checkout", "--quiet", "--detach", commit},
	} {
		if err := run(target, args...); err != nil {
			return err
		}
	}
	return nil
}
