// Package program locates the running executable, which is the default binary for the nodes of a cluster.
//
//	binary, err := program.Own()
//	cmd := exec.Command(binary, "node", "--config", file, program.ExitWithParent)
//
// An executable that does not implement the node command would start itself recursively. To prevent that, [Own] returns
// an error in a process that was started as a child.
package program
