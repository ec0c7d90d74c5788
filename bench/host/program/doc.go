// Package program locates the running executable, which is the default binary for the nodes of a cluster.
//
//	binary, err := program.Own()
//	cmd := program.Pin(exec.Command(binary, "node", "--config", file, program.ExitWithParent))
//
// A rebuild or an upgrade can replace the file while this process runs. On Linux, [Pin] and [Image] therefore use
// /proc/self/exe. On other systems, they return an error after such a change. Package child pins every process that it
// starts. [Watch] detects changes of other programs.
//
// An executable that does not implement the node command would start itself recursively. To prevent that, [Own] returns
// an error in a process that was started as a child.
package program
