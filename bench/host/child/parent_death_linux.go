package child

import "syscall"

// resumeWithoutParent makes a child that is paused with SIGSTOP continue when its parent exits, so that it notices
// the end of its standard input. The kernel's rule for orphaned process groups is not enough: it does not apply if
// the new parent is in the same session, as the first process of a container often is.
func resumeWithoutParent(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGCONT }
