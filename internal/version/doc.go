// Package version reports the version and commit of the running program, for the command line, result manifests and
// node status.
//
//	built from                    version                  commit
//	a checkout                    tag or pseudo-version    the toolchain's VCS stamp, with its dirty flag
//	go install MODULE@VERSION     VERSION                  from the pseudo-version; a tag identifies its commit
//	an unpacked module zip        from the directory name  from the directory name, which -trimpath removes
//	git archive                   tag or pseudo-version    written into archive.txt by git
//	a program that imports it     the required version     from the pseudo-version
//
// The toolchain does not stamp builds in git worktrees, and go run stamps only with -buildvcs=true. Unknown values stay
// empty. The commit is never taken from another repository that happens to contain the sources.
package version
