// Package shell quotes commands for a POSIX shell.
package shell
