// Package build turns the arguments of raftmark ab into executables. An argument is the path of an executable, or a
// revision of the git repository that contains the current directory.
//
//	b := &build.Builder{Command: build.DefaultCommand}
//	defer b.Close()
//	build, err := b.Resolve(ctx, "main")
//	err = b.Make(ctx, &build, "build.log")
//
// A revision is checked out into a temporary worktree without running hooks, with the submodules that the user has
// checked out. The user's working tree, index and branches are not touched.
// Close removes the worktrees, even if the context was canceled.
package build
